import type { ByteString } from "./encode-entry.js";
import type { Item } from "./part.js";
import { lengthOf } from "./plan-page.js";

/** The estimated memory usage of a text (excluding its characters), and of a response's references to that text. */
const OVERHEAD_BYTES = { text: 100, reference: 24 };

/** A response of more than this size is streamed in chunks of this size. */
export const CHUNK_BYTES = 32_768;

interface PinnedText {
  readonly json: ByteString;
  /** The user who is charged for the text, because their response pinned it first. */
  readonly user: string;
  responses: number;
}

/**
 * The JSON of the entries that were recently changed or sent. Responses share these texts. A text is pinned while a
 * response is being sent, and can otherwise be dropped at any time.
 */
export class EntryTexts {
  idleBytes = 0;
  pinnedBytes = 0;
  readonly #idle = new Map<Item, ByteString>();
  readonly #pinned = new Map<Item, PinnedText>();
  readonly #pinnedBytesByUser = new Map<string, number>();

  get(item: Item): ByteString | undefined {
    return item.json ?? this.#idle.get(item) ?? this.#pinned.get(item)?.json;
  }

  add(item: Item, json: ByteString): void {
    if (this.get(item) !== undefined) return;
    this.#idle.set(item, json);
    this.idleBytes += bytesOf(item);
  }

  /** Drops the oldest texts that are not pinned, until those texts take at most `bytesMax`. */
  trimTo(bytesMax: number): void {
    if (this.idleBytes <= bytesMax) return;
    for (const item of this.#idle.keys()) {
      // Free a little more than necessary, because restarting the iteration for every new text would be slow.
      if (this.idleBytes <= 0.9 * bytesMax) return;
      this.drop(item);
    }
  }

  /** Drops a text, unless it is pinned. */
  drop(item: Item): void {
    if (this.#idle.delete(item)) this.idleBytes -= bytesOf(item);
  }

  pinnedBytesOf(user: string): number {
    return this.#pinnedBytesByUser.get(user) ?? 0;
  }

  /** Returns how much `pinnedBytes` would grow with a response of these entries. */
  costOf(items: readonly Item[]): number {
    return items.reduce((sum, item) => sum + (this.#pinned.has(item) ? 0 : bytesOf(item)), overheadOf(items));
  }

  /** Pins the texts of one response until the returned function is called. */
  pin(user: string, texts: ReadonlyMap<Item, ByteString>): () => void {
    const items = [...texts.keys()];
    this.#charge(user, this.costOf(items));
    for (const [item, json] of texts) {
      const text = this.#pinned.get(item) ?? { json, user, responses: 0 };
      text.responses += 1;
      this.#pinned.set(item, text);
      this.drop(item);
    }
    return () => this.#unpin(user, items.splice(0));
  }

  #unpin(user: string, items: readonly Item[]): void {
    this.#charge(user, -overheadOf(items));
    for (const item of items) {
      const text = this.#pinned.get(item) as PinnedText;
      text.responses -= 1;
      if (text.responses > 0) continue;
      this.#pinned.delete(item);
      this.#charge(text.user, -bytesOf(item));
      this.add(item, text.json);
    }
  }

  #charge(user: string, bytes: number): void {
    const total = this.pinnedBytesOf(user) + bytes;
    if (total === 0) this.#pinnedBytesByUser.delete(user);
    else this.#pinnedBytesByUser.set(user, total);
    this.pinnedBytes += bytes;
  }
}

const bytesOf = ({ length }: Item): number => OVERHEAD_BYTES.text + length;

/** Returns the memory that a response does not share with others. */
const overheadOf = (items: readonly Item[]): number =>
  OVERHEAD_BYTES.reference * items.length + (lengthOf(items) > CHUNK_BYTES ? CHUNK_BYTES : 0);
