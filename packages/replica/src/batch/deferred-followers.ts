import type { ChangeId, Uuid } from "@concordat/crdt";
import type { Followers } from "../database/followers.js";
import { readInGroups } from "../runtime/read-in-groups.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import type { BatchEntries } from "./batch-entries.js";

/**
 * Limits how much one commit writes of the entries that only follow another entry, and collects the rest for later
 * commits. A small write would otherwise need several times the size of all files that refer to its entry.
 */
export class DeferredFollowers {
  /** The change that has deleted each child. It is unknown after an interruption. */
  readonly deletions = new Map<Uuid, ChangeId | undefined>();
  readonly moves = new Set<Uuid>();
  readonly republications = new Set<Uuid>();
  #admitted: Set<Uuid> | undefined;
  #admittedBytes = 0;

  /** @param isSuccessor whether the commit deals with all stored followers, by writing them or deferring them again. */
  constructor(readonly isSuccessor = false) {}

  get isEmpty(): boolean {
    return this.deletions.size + this.moves.size + this.republications.size === 0;
  }

  /** Counts a follower of `bytes` as a part of this commit, unless the commit is full. */
  tryAdmit(uuid: Uuid, bytes: number): boolean {
    this.#admitted ??= new Set();
    if (this.#admitted.has(uuid)) return true;
    if (this.#admittedBytes >= REPLICA_LIMITS.followerBytesMax) return false;
    this.#admitted.add(uuid);
    this.#admittedBytes += bytes;
    return true;
  }

  /** Loads the `uuids` that fit into this commit, and returns them in order. The others are passed to `defer`. */
  async admit(batch: BatchEntries, uuids: readonly Uuid[], defer: (uuid: Uuid) => void): Promise<Uuid[]> {
    const admitted: Uuid[] = [];
    await readInGroups(uuids, async (group) => {
      const before = batch.loadedBytes;
      if (this.#admittedBytes < REPLICA_LIMITS.followerBytesMax) await batch.load(group);
      for (const uuid of group)
        if (this.tryAdmit(uuid, batch.storedBytesOf(uuid))) admitted.push(uuid);
        else defer(uuid);
      return batch.loadedBytes - before;
    });
    return admitted;
  }

  /** Returns the followers that remain after this commit, given the `stored` ones. */
  after(stored: Followers | undefined): Followers | undefined {
    const earlier = this.isSuccessor ? undefined : stored;
    if (this.isEmpty) return earlier;
    const union = (one: readonly Uuid[] = [], other: Iterable<Uuid>): Uuid[] => [...new Set([...one, ...other])];
    return {
      deletions: union(earlier?.deletions, this.deletions.keys()),
      moves: union(earlier?.moves, this.moves),
      republications: union(earlier?.republications, this.republications),
    };
  }
}
