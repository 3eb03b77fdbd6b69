import { nextTimestamp, type Uuid } from "@concordat/crdt";
import { expectMembers, expectOnlyOptions } from "../../api/arguments.js";
import type { HistoryFilter, RecordedChange, RevertOptions, RevertOutcome, SkippedEntry } from "../../api/history.js";
import { ReplicaError } from "../../api/replica-error.js";
import { WriteBatch } from "../../batch/write-batch.js";
import type { Database } from "../../database/database.js";
import { isHistoryOn } from "../../database/history-settings.js";
import { transactionIdOf } from "../../database/record-uuid.js";
import { parseBytesMax, ValueBudget } from "../../read/value-budget.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { EntryTransaction } from "../../transaction/entry-transaction.js";
import { changesOf, type WrittenChange } from "../../transaction/record-transaction.js";
import { stageTransaction } from "../../transaction/stage-transaction.js";
import type { Writer, WriterContext } from "../../transaction/writer.js";
import { changeView } from "../read/change-view.js";
import { FILTER_OPTIONS, parseEntriesMax, parseFilter } from "../read/history-filter.js";
import { withHistoryLog } from "../read/history-log.js";
import { currentValues } from "../read/past-entry.js";
import { similarActorsOf } from "../read/similar-actors.js";
import { nameOf } from "../read/transaction-name.js";
import { heldContentOf } from "../record/fields.js";
import { RecordRules } from "../record/record-rules.js";
import { newestFloorOf } from "./history-gap.js";
import { type RevertSelection, selectRevert } from "./revert-selection.js";
import { revertEntries } from "./revert-step.js";

export interface RevertContext {
  readonly writing: WriterContext;
  /** Returns the writer. Throws if the replica is closed or read-only. */
  readonly writable: () => Writer;
  /** Runs a read on the current database, and retries the read if that database is closed in the meantime. */
  readonly read: <T>(work: (database: Database) => Promise<T>) => Promise<T>;
  readonly actor: string;
}

const ENTRIES_MAX = 100;

/** Implements `Replica.revert`, and throws the errors that are documented there. */
export const revert = async (
  context: RevertContext,
  given: HistoryFilter,
  options: RevertOptions,
): Promise<RevertOutcome> => {
  expectMembers(given, "filter");
  expectOnlyOptions(given, FILTER_OPTIONS);
  expectOnlyOptions(options, {
    dryRun: true,
    by: true,
    entriesMax: true,
    bytesMax: true,
    onProgress: true,
    signal: true,
    evenIfOff: true,
  });
  const filter = parseFilter(given);
  const entriesMax = parseEntriesMax(options.entriesMax, ENTRIES_MAX);
  const bytesMax = parseBytesMax(options.bytesMax);
  if (Object.values(given).every((condition) => condition === undefined))
    throw new ReplicaError(
      "invalid_argument",
      "A revert needs at least one condition: transactions, by, site, since or until.",
    );
  const select = async (database: Database): Promise<Revert> => {
    if (!options.evenIfOff) expectHistory(database);
    const { clock, live } = context.writing;
    const expiredMicros = clock.wallMicros() - live().changelogMaxAgeMs * 1_000;
    return withHistoryLog(database, async (log) => {
      const selection = await selectRevert(log, filter, expiredMicros);
      const suggestion = selection.matched.length === 0 ? await similarActorsOf(log, filter) : {};
      return new Revert({ ...selection, suggestion }, entriesMax, new ValueBudget(bytesMax));
    });
  };
  if (options.dryRun)
    return context.read(async (database) => (await select(database)).run(rehearsal(context, database), options));
  context.writable();
  const run: RunStep = async (work) => {
    const { actor } = context;
    const { result } = await context
      .writable()
      .transact((one) => one.calls.run(() => work(one)), { actor, readsStore: true });
    return result;
  };
  return (await context.read(select)).run(run, options);
};

const expectHistory = ({ rules }: Database): void => {
  if (isHistoryOn(rules)) return;
  throw new ReplicaError(
    "history_off",
    "History is turned off, so nothing can be reverted. Turn it on to record future changes.",
  );
};

type RunStep = <T>(work: (transaction: EntryTransaction) => Promise<T>) => Promise<T>;

/**
 * Runs all steps of a dry run in one batch, so that each step sees the writes of the earlier steps. The batch is never
 * committed.
 */
const rehearsal = ({ actor, writing }: RevertContext, database: Database): RunStep => {
  const batch = new WriteBatch(database);
  return (work) =>
    writing.writeLock.run(async () => {
      const ts = nextTimestamp(writing.clock.wallMicros(), batch.builder.clockMicros);
      const transaction = new EntryTransaction(writing, batch, { ts, server: database.writerUuid }, actor);
      const result = await work(transaction);
      await stageTransaction(transaction);
      return result;
    });
};

/** One run of a revert. */
class Revert {
  /** The ID of the first step that wrote anything. That step's record stores the revert marks. */
  #id: Uuid | undefined;
  readonly #counts = { returned: 0, changed: 0, deleted: 0, skipped: 0 };
  readonly #entries: RecordedChange[] = [];
  readonly #skipped: SkippedEntry[] = [];

  constructor(
    private readonly selection: RevertSelection & { readonly suggestion: Pick<RevertOutcome, "similarActors"> },
    private readonly entriesMax: number,
    private readonly budget: ValueBudget,
  ) {}

  async run(runStep: RunStep, { dryRun, evenIfOff, onProgress, signal }: RevertOptions): Promise<RevertOutcome> {
    const { entries, gap, hasNewTurns, matched, suggestion } = this.selection;
    let stepEntries: number = REPLICA_LIMITS.recordEntriesMax;
    let done = 0;
    for (let pending = entries; pending.length > 0 || (hasNewTurns && this.#id === undefined);) {
      const blocked: SkippedEntry[] = [];
      for (let start = 0; start === 0 || start < pending.length; start += stepEntries) {
        signal?.throwIfAborted();
        const uuids = pending.slice(start, start + stepEntries);
        const obstacles = await runStep(async (transaction) => {
          if (!evenIfOff) expectHistory(transaction.database);
          return this.#step(transaction, uuids);
        });
        blocked.push(...obstacles);
        done += uuids.length - obstacles.length;
        onProgress?.({ done, total: entries.length });
      }
      // A later step may have freed a unique value or removed a reference, so blocked entries are tried again.
      const isStuck = blocked.length === pending.length && pending.length <= stepEntries;
      // Entries in different steps may also block each other, so retry them in a single step once a round makes little
      // progress.
      if (pending !== entries && 2 * blocked.length > pending.length)
        stepEntries = Math.max(stepEntries, blocked.length);
      if (isStuck) for (const entry of blocked) this.#skip(entry);
      pending = isStuck ? [] : blocked.map(({ uuid }) => uuid);
    }
    if (done < entries.length) onProgress?.({ done: entries.length, total: entries.length });
    const floorMicros = newestFloorOf(gap.floors);
    return {
      revert: this.#id && !dryRun ? nameOf(this.#id) : undefined,
      transactions: matched.map(nameOf),
      ...(floorMicros > 0 && { recordsSince: { ts: floorMicros + 1 } }),
      ...suggestion,
      ...this.#counts,
      entries: this.#entries,
      skippedEntries: this.#skipped,
    };
  }

  /** Reverts some entries in `transaction`, and returns those that are blocked. */
  async #step(transaction: EntryTransaction, uuids: readonly Uuid[]): Promise<readonly SkippedEntry[]> {
    const { changeId, database } = transaction;
    const { hasNewTurns, marks } = this.selection;
    const { skipped, blocked, origins } = await revertEntries(transaction, uuids, this.selection);
    for (const entry of skipped) this.#skip(entry);
    const isFirst = this.#id === undefined;
    if (isFirst && hasNewTurns) transaction.announce();
    if (!transaction.wrote) return blocked;
    this.#id ??= transactionIdOf(changeId);
    transaction.revertStep = { id: this.#id, marks: isFirst ? marks : [], origins };
    for (const change of await changesOf(transaction)) this.#observe(change, RecordRules.of(database));
    return blocked;
  }

  #observe({ uuid, change, before, after }: WrittenChange, allRules: RecordRules): void {
    const { action } = change;
    this.#counts[action === "changed" || action === "deleted" ? action : "returned"] += 1;
    if (this.#entries.length >= this.entriesMax || this.budget.isSpent) return;
    const rules = allRules.forEntry(after);
    const whole =
      action === "deleted" ? before : action === "changed" ? undefined : heldContentOf([after], rules.merges);
    this.#entries.push(this.budget.spend(changeView(uuid, change, rules, whole && currentValues(whole, rules))));
  }

  #skip(entry: SkippedEntry): void {
    this.#counts.skipped += 1;
    if (this.#skipped.length < this.entriesMax) this.#skipped.push(entry);
  }
}
