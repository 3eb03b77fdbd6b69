import { differingRows, type Ruv, type Seen, type ServerUuid } from "@concordat/crdt";
import type { Operation } from "@concordat/storage";
import { CommitSignal } from "../runtime/commit-signal.js";
import { jsonRow } from "./meta.js";

/**
 * The position up to which this node's own changes have been sent to at least one full node.
 *
 * This is a compressed version vector. A node accumulates writer UUIDs over time, and partners already have every
 * change from almost all of these writers. Only the remaining writers are therefore listed.
 */
export interface SentPosition {
  /** No entry at or before this feed sequence number has an unsent change. */
  readonly sequence: number;
  /**
   * The size of the server table when this position was recorded. No changes have been sent for writers that were added
   * to the table later.
   */
  readonly serverCount: number;
  /** The current writer and every writer with unsent changes, each with the time of its last sent change. */
  readonly sentMicros: Readonly<Record<ServerUuid, number>>;
}

/** How far one partner has acknowledged this node's feed. */
export interface PartnerProgress {
  /** The partner has all changes up to this feed sequence number. */
  readonly sequence: number;
  /**
   * The time of the oldest change that the partner is missing, in microseconds. Absent if the partner has all changes.
   */
  readonly oldestMicros?: number;
}

interface StoredAcknowledgements {
  readonly sent: SentPosition;
  readonly partners: readonly (readonly [origin: string, progress: PartnerProgress])[];
}

export const ACKNOWLEDGEMENTS = jsonRow<StoredAcknowledgements>("acknowledged");

/**
 * The minimum interval between writes of the acknowledgements row. Every write is acknowledged, so storing the row each
 * time would make every small commit a third larger.
 */
const STORED_EVERY_MICROS = 1_000_000;

const NOTHING_SENT: SentPosition = { sequence: 0, serverCount: 0, sentMicros: {} };

/** Returns the operation that marks the changes of `writers` beyond `theirs` as unsent, in a repaired database. */
export const unsentOperation = (writers: Iterable<ServerUuid>, theirs: Seen): Operation => {
  const sentMicros = Object.fromEntries(Array.from(writers, (writer) => [writer, theirs(writer)]));
  return ACKNOWLEDGEMENTS.write({ sent: { ...NOTHING_SENT, sentMicros }, partners: [] });
};

/** The database fields that determine which changes were made locally. */
export interface OwnChanges {
  readonly ruv: Ruv;
  readonly sequence: number;
  /** The writer UUIDs that this node may use again, now or after a restart. */
  readonly writers: readonly ServerUuid[];
  /** The servers with stored changes that the version vector does not cover. */
  readonly uncovered?: ReadonlyMap<ServerUuid, number>;
  readonly isOwn: (server: ServerUuid) => boolean;
  /** Returns the position of a server in the server table, or `undefined` if it is not there. */
  readonly indexOf: (server: ServerUuid) => number | undefined;
}

/**
 * Returns the time up to which the changes of `server` have been sent. Changes by other nodes are treated as already
 * sent.
 */
export const sentThrough = (position: SentPosition, own: OwnChanges, server: ServerUuid): number => {
  const listed = position.sentMicros[server];
  if (listed !== undefined) return listed;
  const isNewWriter = own.isOwn(server) && (own.indexOf(server) ?? Number.POSITIVE_INFINITY) >= position.serverCount;
  return isNewWriter ? 0 : Number.POSITIVE_INFINITY;
};

/**
 * Returns the position after a full node has acknowledged the version vector `theirs`. The position never moves
 * backward.
 */
export const advanceSent = (position: SentPosition, own: OwnChanges, theirs: Ruv): SentPosition => {
  const sentMicros: Record<ServerUuid, number> = {};
  for (const writer of own.writers) sentMicros[writer] = own.ruv.get(writer)?.seen ?? 0;
  // A refresh keeps local changes under their former writer UUIDs. The new database cannot distinguish those UUIDs from
  // other nodes' writer UUIDs.
  const isFirst = position.serverCount === 0;
  let hasUnsent = false;
  for (const [server, { seen }] of differingRows(own.ruv, theirs)) {
    const through = Math.max(isFirst ? 0 : sentThrough(position, own, server), theirs.get(server)?.seen ?? 0);
    if (through >= seen) continue;
    sentMicros[server] = through;
    hasUnsent = true;
  }
  // No version vector shows whether salvaged changes have arrived, but they precede every later change in the feed.
  for (const server of hasUnsent ? (own.uncovered?.keys() ?? []) : []) {
    const listed = position.sentMicros[server];
    if (listed !== undefined) sentMicros[server] ??= listed;
  }
  return { sequence: hasUnsent ? position.sequence : own.sequence, serverCount: own.ruv.size, sentMicros };
};

/**
 * Tracks which changes full nodes have acknowledged, and persists this data across restarts. Acknowledgements from
 * sites are ignored, because a site stores only its own areas.
 *
 * The data is stored with a commit at most once a second, and when the replica closes. A crash can lose the latest
 * acknowledgements, so sent changes may look unsent, but unsent changes never look sent.
 */
export class Acknowledgements {
  /** Notifies when `sent` advances. */
  readonly advanced = new CommitSignal();
  #sent: SentPosition;
  readonly #partners: Map<string, PartnerProgress>;
  #isStored = true;
  #storedAtMicros = Number.NEGATIVE_INFINITY;

  constructor(stored?: StoredAcknowledgements) {
    this.#sent = stored?.sent ?? NOTHING_SENT;
    this.#partners = new Map(stored?.partners);
  }

  get sent(): SentPosition {
    return this.#sent;
  }

  /** Records that a full node has acknowledged the version vector `theirs`. */
  observeSent(own: OwnChanges, theirs: Ruv): void {
    const next = advanceSent(this.#sent, own, theirs);
    if (JSON.stringify(next) === JSON.stringify(this.#sent)) return;
    this.#sent = next;
    this.#isStored = false;
    this.advanced.notify();
  }

  /**
   * Lists the given writers if they have unsent changes. Call it before the server UUID changes, because the new database
   * takes an unlisted former writer for another node's.
   */
  listUnsentWriters(own: OwnChanges, writers: readonly ServerUuid[]): void {
    const sentMicros = { ...this.#sent.sentMicros };
    for (const writer of writers) {
      const through = sentThrough(this.#sent, own, writer);
      if (through < (own.ruv.get(writer)?.seen ?? 0)) sentMicros[writer] = through;
    }
    this.#sent = { ...this.#sent, sentMicros };
    this.#isStored = false;
    this.#storedAtMicros = Number.NEGATIVE_INFINITY;
  }

  /** The progress of each full partner that has pulled from this node over a link. */
  get progresses(): PartnerProgress[] {
    return [...this.#partners.values()];
  }

  progressOf(origin: string): PartnerProgress | undefined {
    return this.#partners.get(origin);
  }

  observeProgress(origin: string, progress: PartnerProgress): void {
    const before = this.#partners.get(origin);
    if (before?.sequence === progress.sequence && before.oldestMicros === progress.oldestMicros) return;
    this.#partners.set(origin, progress);
    this.#isStored = false;
  }

  /** Discards the recorded progress of every origin for which `isKept` returns false. */
  forget(isKept: (origin: string) => boolean): void {
    for (const origin of this.#partners.keys()) {
      if (isKept(origin)) continue;
      this.#partners.delete(origin);
      this.#isStored = false;
    }
  }

  /**
   * Returns the operation that stores new acknowledgements, if a write is due at `clockMicros`. With `last`, a write is
   * always due.
   */
  takeOperations({ last = false, clockMicros = 0 } = {}): Operation[] {
    if (this.#isStored || (!last && Math.abs(clockMicros - this.#storedAtMicros) < STORED_EVERY_MICROS)) return [];
    this.#isStored = true;
    this.#storedAtMicros = clockMicros;
    return [ACKNOWLEDGEMENTS.write({ sent: this.#sent, partners: [...this.#partners] })];
  }
}
