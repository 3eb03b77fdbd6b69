import type { Uuid } from "@concordat/crdt";
import { isWriterOf, notesIn, type Replica, type Transaction } from "@concordat/replica";

/**
 * The name prefix of the note for a pending deletion, followed by the UUID. The note holds its arrival time in
 * microseconds.
 */
const NOTE = "late-deletion/";

/** An entry that has not arrived within 30 days was either deleted and purged, or never existed. */
const WAIT_MICROS_MAX = 30 * 86_400 * 1_000_000;

/**
 * Handles deletions that arrive before their entries, from clients that read those entries on another node. Each
 * deletion is stored in this node's database and applied when the entry arrives.
 */
export class LateDeletions {
  #following = new AbortController();

  /** Resumes the deletions that were pending before a restart. */
  constructor(private readonly replica: Replica) {
    void this.#follow();
  }

  /**
   * Stores a pending deletion durably. Returns false and stores nothing if the entry exists here or was already
   * deleted.
   */
  async keep(uuid: Uuid): Promise<boolean> {
    const { result: isKept } = await this.replica.transact(async (transaction) => {
      if ((await transaction.lookup(uuid)).kind !== "absent") return false;
      notesIn(transaction).write(NOTE + uuid, String(transaction.changeId.ts));
      return true;
    });
    if (isKept) void this.#follow();
    return isKept;
  }

  /** Follows the change feed for as long as any deletion is pending. Never rejects. */
  async #follow(): Promise<void> {
    this.#following.abort();
    const following = new AbortController();
    this.#following = following;
    try {
      const changes = this.replica.changes({ signal: following.signal });
      let waiting = (await this.replica.transact(carryOut)).result;
      if (waiting.size === 0) return;
      for await (const { uuid } of changes) {
        if (uuid === undefined || waiting.has(uuid)) waiting = (await this.replica.transact(carryOut)).result;
        if (waiting.size === 0) return;
      }
    } catch {
      // The replica is closed or read-only. The notes are kept until the next deletion or the next start.
    }
  }
}

/**
 * Deletes the entries that have arrived, and returns the UUIDs that are still awaited. A deletion that has waited for
 * 30 days is dropped.
 */
const carryOut = async (transaction: Transaction): Promise<ReadonlySet<Uuid>> => {
  const { server, ts } = transaction.changeId;
  const notes = notesIn(transaction);
  const waiting = new Set<Uuid>();
  for await (const [name, sinceMicros] of notes.list(NOTE)) {
    const uuid = name.slice(NOTE.length) as Uuid;
    const found = await transaction.lookup(uuid);
    if (found.kind === "absent" && ts - Number(sinceMicros) < WAIT_MICROS_MAX) waiting.add(uuid);
    else notes.write(name, undefined);
    // An entry that this node has since created under that UUID is not the one that the client meant.
    if (found.kind === "live" && !isWriterOf(server, found.entry.createdAt.server)) await transaction.delete(uuid);
  }
  return waiting;
};
