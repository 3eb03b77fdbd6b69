import type { Uuid } from "@concordat/crdt";
import { type Head, RECORD_OFFSET } from "./rows.js";

/** The memory for the latest commits. It holds a request with a hundred sales, which decode in a few milliseconds. */
const RECENT_BYTES_MAX = 256 << 10;

/** The estimated memory usage of a commit and of an entry, excluding the records. */
const OVERHEAD_BYTES = { commit: 400, entry: 150 };

/** An entry that a commit has moved to the end of the feed. */
export interface RecentEntry {
  readonly uuid: Uuid;
  /** The entry's row, without its feed number. */
  readonly row: Uint8Array;
}

interface RecentCommit {
  readonly before: Head;
  readonly after: Head;
  readonly entries: readonly RecentEntry[];
  readonly bytes: number;
}

/**
 * The end of the change feed, as the latest commits have built it. Each commit names the head that it follows, so a
 * commit that has failed, or that was never added, interrupts the chain without further bookkeeping.
 */
export class RecentCommits {
  readonly #commits: RecentCommit[] = [];
  #bytes = 0;

  /** Adds a commit that is about to start, unless it is too large. */
  add(before: Head, after: Head, records: ReadonlyMap<Uuid, Uint8Array>): void {
    let length = 0;
    for (const record of records.values()) length += RECORD_OFFSET + record.length;
    const bytes = OVERHEAD_BYTES.commit + OVERHEAD_BYTES.entry * records.size + length;
    if (bytes > RECENT_BYTES_MAX) return;
    // A record can be a small part of a large buffer, which it would keep in memory.
    const buffer = new Uint8Array(length);
    const entries: RecentEntry[] = [];
    let end = 0;
    for (const [uuid, record] of records) {
      const start = end;
      end += RECORD_OFFSET + record.length;
      buffer.set(record, start + RECORD_OFFSET);
      entries.push({ uuid, row: buffer.subarray(start, end) });
    }
    this.#commits.push({ before, after, entries, bytes });
    this.#bytes += bytes;
    while (this.#bytes > RECENT_BYTES_MAX) this.#bytes -= (this.#commits.shift() as RecentCommit).bytes;
  }

  /**
   * Returns the entries that have changed between the feed number `sequence` and `head`, in the order of the feed.
   * Returns `undefined` if one of those commits is missing.
   */
  between(sequence: number, head: Head): readonly RecentEntry[] | undefined {
    const chain: RecentCommit[] = [];
    let reached = head;
    for (let at = this.#commits.length - 1; at >= 0 && reached.sequence > sequence; at -= 1) {
      const commit = this.#commits[at] as RecentCommit;
      if (commit.after !== reached) continue;
      chain.push(commit);
      reached = commit.before;
    }
    if (reached.sequence !== sequence) return undefined;
    if (chain.length === 1) return chain[0]?.entries;
    const latest = new Map<Uuid, RecentEntry>();
    for (const entry of chain.toReversed().flatMap(({ entries }) => entries)) {
      latest.delete(entry.uuid);
      latest.set(entry.uuid, entry);
    }
    return [...latest.values()];
  }
}
