import type { Uuid } from "@concordat/crdt";
import { isWriterOf, notesIn, type Replica, type Transaction } from "@concordat/replica";
import { type Actor, writingAs } from "../actor/request-actor.js";

/**
 * The key prefix of the local note that stores a pending deletion. The entry's UUID follows the prefix. The note
 * contains the time at which the deletion arrived, in microseconds.
 */
const NOTE = "late-deletion/";

/**
 * The key prefix of the local note that stores the actor of a pending deletion. A stored deletion may have no such
 * note.
 */
const ACTOR_NOTE = "late-deletion-by/";

/** An entry that has not arrived within 30 days was either deleted and purged, or never existed. */
const WAIT_MICROS_MAX = 30 * 86_400 * 1_000_000;

/**
 * Handles delete requests that arrive before the entry has been replicated to this node. This happens when a client has
 * read the entry on another node. Each deletion is stored in this node's database and applied when the entry arrives.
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
  async keep(uuid: Uuid, actor: Actor): Promise<boolean> {
    const { result: isKept } = await this.replica.transact(async (transaction) => {
      if ((await transaction.lookup(uuid)).kind !== "absent") return false;
      notesIn(transaction).write(NOTE + uuid, String(transaction.changeId.ts));
      notesIn(transaction).write(ACTOR_NOTE + uuid, actor.join("\n"));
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
      let waiting = await this.#carryOut();
      if (waiting.size === 0) return;
      for await (const { uuid } of changes) {
        if (uuid === undefined || waiting.has(uuid)) waiting = await this.#carryOut();
        if (waiting.size === 0) return;
      }
    } catch {
      // The replica is closed or read-only. The notes are kept until the next deletion or the next start.
    }
  }

  /**
   * Deletes the entries that have arrived, in one transaction for each actor. Returns the UUIDs of the entries that
   * have not arrived yet.
   */
  async #carryOut(): Promise<ReadonlySet<Uuid>> {
    const { result: pending } = await this.replica.transact(pendingByActor);
    const waiting = new Set<Uuid>();
    for (const [actor, uuids] of pending) {
      const writer = writingAs(this.replica, actor.split("\n"));
      const { result } = await writer.transact((transaction) => carryOut(transaction, uuids));
      for (const uuid of result) waiting.add(uuid);
    }
    return waiting;
  }
}

const pendingByActor = async (transaction: Transaction): Promise<ReadonlyMap<string, readonly Uuid[]>> => {
  const notes = notesIn(transaction);
  const pending = new Map<string, Uuid[]>();
  for await (const [name] of notes.list(NOTE)) {
    const uuid = name.slice(NOTE.length) as Uuid;
    const [actor = "app"] = await notes.read([ACTOR_NOTE + uuid]);
    const uuids = pending.get(actor) ?? [];
    uuids.push(uuid);
    pending.set(actor, uuids);
  }
  return pending;
};

/**
 * Deletes the entries in `uuids` that have arrived, and returns the remaining UUIDs. A deletion that has waited for 30
 * days is dropped.
 */
const carryOut = async (transaction: Transaction, uuids: readonly Uuid[]): Promise<readonly Uuid[]> => {
  const { server, ts } = transaction.changeId;
  const notes = notesIn(transaction);
  const waiting: Uuid[] = [];
  for (const uuid of uuids) {
    const [sinceMicros] = await notes.read([NOTE + uuid]);
    // An overlapping call has already applied this deletion.
    if (sinceMicros === undefined) continue;
    const found = await transaction.lookup(uuid);
    if (found.kind === "absent" && ts - Number(sinceMicros) < WAIT_MICROS_MAX) waiting.push(uuid);
    else for (const prefix of [NOTE, ACTOR_NOTE]) notes.write(prefix + uuid, undefined);
    // If this node has since created an entry with the same UUID, that entry is not the one that the client intended to
    // delete.
    if (found.kind === "live" && !isWriterOf(server, (found.entry.restoredAt ?? found.entry.createdAt).server))
      await transaction.delete(uuid);
  }
  return waiting;
};
