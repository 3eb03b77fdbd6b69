import { type EntryState, newestChangesByServer, type Ruv, type ServerUuid, seenIn } from "@concordat/crdt";
import type { Rollback } from "../api/replica-status.js";
import type { WriteBatch } from "../batch/write-batch.js";
import type { Database } from "../database/database.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { differingRowsOfNode } from "../database/writer-uuid.js";
import { entriesText } from "../runtime/entries-text.js";
import { localTimeText } from "../runtime/local-time.js";
import { KEEPABLE_WRITER } from "./writer-budget.js";

export interface RollbacksContext extends Pick<ReplicaContext, "clock" | "log"> {
  /** Whether this node never pulls from the partner. The lost writes cannot be recovered from such a partner. */
  readonly isReader: (origin: string) => boolean;
}

/** The changes of one writer that this node's disk has lost. Times are in microseconds. */
export interface LostChanges {
  readonly afterMicros: number;
  readonly throughMicros: number;
}

/**
 * This limit is needed because a partner can invent any number of writers. A real rollback loses only one writer for
 * each reboot since the snapshot.
 */
const LOST_WRITERS_MAX = 1_000;

/**
 * Reports rollbacks of this node's disk in the status and the log, and counts the entries that are recovered from
 * partners.
 *
 * This class does not recover anything itself. The lost writes come back through ordinary replication, like those of
 * any other server.
 */
export class Rollbacks {
  readonly #lost = new Map<ServerUuid, LostChanges>();
  #noticed: Pick<Rollback, "noticedAtMicros" | "origin"> | undefined;
  #recoveredEntries = 0;

  constructor(private readonly context: RollbacksContext) {}

  statusOf(database: Database): Rollback | undefined {
    if (this.#noticed === undefined) return undefined;
    const [lostUntilMicros, recoveredEntries] = [this.#lostUntilMicros, this.#recoveredEntries];
    const message = `${this.#description(this.#noticed.origin)} ${this.#progress(database)}`;
    return { ...this.#noticed, lostUntilMicros, recoveredEntries, message };
  }

  /** Checks whether the partner at `origin` has changes by former writers of this node that `database` lacks. */
  check(database: Database, origin: string, theirs: Ruv): void {
    const { serverUuid, state, withdrawn, writerUuid } = database;
    const ours = seenIn(state.ruv);
    const isFirst = this.#noticed === undefined;
    for (const [writer, { seen }] of differingRowsOfNode(theirs, state.ruv, serverUuid)) {
      const isFormerWriter = writer !== writerUuid && !withdrawn.has(writer);
      if (isFormerWriter && seen > ours(writer))
        this.observeLost(origin, writer, { afterMicros: ours(writer), throughMicros: seen });
    }
    // A node that is known to have been rolled back generates a new writer UUID at its next start, even if its writer
    // budget is used up.
    if (isFirst && this.#noticed) database.writeWithNext(KEEPABLE_WRITER.write(undefined));
    if (!isFirst || this.#noticed === undefined) return;
    const outlook = this.context.isReader(origin) ? "" : " The writes are recovered automatically.";
    const message = `${this.#description(origin)}${outlook}`;
    this.context.log.warn("rollback_detected", message, { origin, lostUntilMicros: this.#lostUntilMicros });
  }

  /** Records that the partner at `origin` has changes by `writer` that this node has lost. */
  observeLost(origin: string, writer: ServerUuid, lost: LostChanges): void {
    this.#noticed ??= { noticedAtMicros: this.context.clock.wallMicros(), origin };
    if (this.#lost.size >= LOST_WRITERS_MAX && !this.#lost.has(writer)) return;
    const { afterMicros, throughMicros } = this.#lost.get(writer) ?? lost;
    this.#lost.set(writer, { afterMicros, throughMicros: Math.max(throughMicros, lost.throughMicros) });
  }

  /** Returns whether partners may still have lost changes that `database` lacks. */
  isRecovering({ state }: Database): boolean {
    const ours = seenIn(state.ruv);
    for (const [writer, { throughMicros }] of this.#lost) if (ours(writer) < throughMicros) return true;
    return false;
  }

  /**
   * Counts the entries in `received` for which a lost change is being recovered for the first time. Call this method
   * before the entries are merged.
   */
  async countReturned(batch: WriteBatch, received: readonly EntryState[]): Promise<number> {
    const returned = received.filter((state) => this.#hasLostChange(state));
    await batch.loadFor(returned);
    return returned.filter((state) => !this.#hasLostChange(batch.held(state))).length;
  }

  /**
   * Records that a pull from `origin` has durably recovered lost changes. `entries` is the number of affected entries.
   */
  observeRecovered(origin: string, entries: number): void {
    if (entries === 0) return;
    this.#recoveredEntries += entries;
    const message = `Recovered writes to ${entriesText(entries)} from ${origin} after a rollback of this node's disk.`;
    this.context.log.info("rollback_recovered", message, { origin, entries });
  }

  /**
   * Recovered entries are counted only during a pull. If lost writes arrive in a full copy of the database, as they do
   * on a site, only the version vector indicates that they have been recovered.
   */
  #progress(database: Database): string {
    const isRecovering = this.isRecovering(database);
    if (this.#recoveredEntries === 0)
      return isRecovering ? "The lost writes have not been recovered yet." : "The lost writes have been recovered.";
    return `Partners have returned lost writes to ${entriesText(this.#recoveredEntries)}${isRecovering ? " so far" : ""}.`;
  }

  #hasLostChange(state: EntryState | undefined): boolean {
    const changes = state ? [...newestChangesByServer(state)] : [];
    return changes.some(([writer, ts]) => ts > (this.#lost.get(writer)?.afterMicros ?? Number.POSITIVE_INFINITY));
  }

  get #lostUntilMicros(): number {
    return [...this.#lost.values()].reduce((newest, { throughMicros }) => Math.max(newest, throughMicros), 0);
  }

  #description(origin: string): string {
    const until = localTimeText(this.#lostUntilMicros);
    const fact = `This node's disk was rolled back or copied: it lacked its own writes up to ${until}, which ${origin} has.`;
    const remedy = `This node does not pull from ${origin}. To recover the writes, make the link mutual-pull on both sides.`;
    return this.context.isReader(origin) ? `${fact} ${remedy}` : fact;
  }
}
