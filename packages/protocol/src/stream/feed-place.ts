import { UUID_BYTES, type Uuid, uuidFromBytes, uuidToBytes } from "@concordat/crdt";
import type { Cursor } from "../messages/message.js";

/**
 * A position in a change feed. Every entry up to `sequence` has been sent. During a scan, this applies only to entries
 * up to the UUID `scanned`.
 */
export interface FeedPlace {
  readonly sequence: number;
  readonly scanned: Uuid | undefined;
}

/**
 * The position at the start of a scan, which sorts before every UUID.
 *
 * @internal
 */
export const NOTHING_SCANNED = "" as Uuid;

/**
 * Returns the starting position for a consumer without a cursor, which must scan the whole database.
 *
 * @internal
 */
export const beforeScan = (head: number): FeedPlace => ({ sequence: head, scanned: NOTHING_SCANNED });

/**
 * Returns the position at which every entry up to feed sequence number `sequence` has been sent.
 *
 * @internal
 */
export const placeAfter = (sequence: number): FeedPlace => ({ sequence, scanned: undefined });

/**
 * Returns the feed position that a cursor refers to.
 *
 * @internal
 */
export const placeOfCursor = ({ sequence, scan }: Cursor): FeedPlace =>
  scan ? { sequence: scan.sequence, scanned: scan.uuid } : placeAfter(sequence);

/**
 * Compares positions by sequence number and then by UUID. A finished scan sorts last. Returns a negative number if
 * `left` comes first.
 *
 * @internal
 */
export const comparePlaces = (left: FeedPlace, right: FeedPlace): number => {
  if (left.sequence !== right.sequence) return left.sequence - right.sequence;
  if (left.scanned === right.scanned) return 0;
  if (left.scanned === undefined) return 1;
  if (right.scanned === undefined) return -1;
  return left.scanned < right.scanned ? -1 : 1;
};

/** The feed position that a chunk's cursor refers to. */
export interface NamedPlace {
  readonly place: FeedPlace;
  /** Whether everything up to this position has been sent. If not, a consumer cannot resume from it. */
  readonly isReached: boolean;
}

/**
 * Assigns ascending positions to the chunks of a stream, even if an entry spans several chunks (protocol section 7.3).
 */
export class PlacesOfStream {
  #last: FeedPlace;
  #isIncomplete = false;

  constructor(after: FeedPlace) {
    this.#last = after;
  }

  /** Records that an entry was omitted from the stream. A consumer cannot resume from any later position. */
  leaveOut(): void {
    this.#isIncomplete = true;
  }

  /** Returns the cursor position for a chunk that completes the stream up to `place`. */
  at(place: FeedPlace): NamedPlace {
    return comparePlaces(place, this.#last) > 0 && !this.#isIncomplete ? this.#named(place, true) : this.#unreached();
  }

  /** Returns the cursor position for a chunk that ends in the middle of the entry at `next`. */
  before(next: FeedPlace, phase: "feed" | "scan"): NamedPlace {
    const { sequence, scanned } = this.#last;
    const between =
      phase === "feed"
        ? { sequence: sequence + 1, scanned: next.scanned }
        : { sequence: next.sequence, scanned: sequence < next.sequence && scanned ? scanned : uuidAfter(scanned) };
    return comparePlaces(between, next) < 0 && !this.#isIncomplete ? this.#named(between, true) : this.#unreached();
  }

  /** Returns the cursor position for an empty chunk that is sent before the next entry of a scan is known. */
  waiting(): NamedPlace {
    return this.#unreached();
  }

  #unreached(): NamedPlace {
    const { sequence, scanned } = this.#last;
    const isWhole = scanned === undefined;
    return this.#named({ sequence: isWhole ? sequence + 1 : sequence, scanned: uuidAfter(scanned) }, false);
  }

  #named(place: FeedPlace, isReached: boolean): NamedPlace {
    this.#last = place;
    return { place, isReached };
  }
}

/** Returns the next UUID in byte order, or the lowest UUID for `undefined`. */
const uuidAfter = (uuid: Uuid | undefined): Uuid => {
  const bytes = uuid ? uuidToBytes(uuid) : new Uint8Array(UUID_BYTES);
  for (let at = bytes.length - 1; uuid && at >= 0; at -= 1) {
    bytes[at] = ((bytes[at] as number) + 1) & 0xff;
    if (bytes[at] !== 0) break;
  }
  return uuidFromBytes<Uuid>(bytes);
};
