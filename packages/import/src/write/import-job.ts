import { attributesToJson } from "@concordat/json";
import {
  actingAs,
  type ChangeId,
  checkTransaction,
  type Replica,
  readAhead,
  type Transaction,
} from "@concordat/replica";
import { expectPreviousBatch, internalsOf, recordInHistory } from "@concordat/replica/internal";
import { EntryRules } from "./entry-rules.js";
import { importActor } from "./import-actor.js";
import type { ImportRequest, ImportRow, PlannedRows, RowOutcome, StepProgress, WrittenRows } from "./import-request.js";
import { recordImport } from "./import-runs.js";
import { PlainRows } from "./plain-rows.js";
import { PlannedSteps } from "./planned-steps.js";
import { PreviousRows } from "./previous-rows.js";
import { RowPlanner } from "./row-planner.js";
import { problemAt } from "./row-problem.js";
import type { SpoolOptions } from "./spool.js";
import { isFromExport } from "./stored-row.js";
import { TriedValues } from "./tried-values.js";
import { type Step, writeRow } from "./write-row.js";

const ROLLBACK = new Error("A trial is rolled back.");

/**
 * The node's side of one import. Call its methods in the order in which they are listed, and one at a time. The file is
 * compared once, and only the rows that differ are kept, tried and written.
 *
 * Each method rejects with a `Problem`. If a row has caused that problem, its line is in the member `operation`.
 *
 * @internal
 */
export class ImportJob {
  readonly #rules: EntryRules;
  readonly #plain: PlainRows;
  readonly #previous: PreviousRows;
  readonly #steps: PlannedSteps;
  readonly #tried = new TriedValues();
  #planner: RowPlanner | undefined;
  #trials: Iterator<Step[], undefined> | undefined;
  #writes: Iterator<Step[], undefined> | undefined;
  #triedCount = 0;
  #writtenCount = 0;
  /** The last change on which the plan relies. */
  #checkpoint: ChangeId;

  constructor(
    private readonly replica: Replica,
    private readonly request: ImportRequest,
    spool: SpoolOptions = {},
  ) {
    this.#rules = new EntryRules(replica);
    this.#plain = new PlainRows(replica, replica.status().totals.liveEntries === 0);
    this.#previous = new PreviousRows(spool);
    this.#steps = new PlannedSteps(spool);
    this.#checkpoint = expectPreviousBatch(internalsOf(replica).queries.database, undefined);
  }

  /** Adds the next rows of the edition that was imported last. */
  async addPrevious(rows: readonly ImportRow[]): Promise<void> {
    this.#plannerFor(rows).addPrevious(rows);
  }

  /** Compares the next rows of the file with the database. */
  async add(rows: readonly ImportRow[]): Promise<PlannedRows> {
    const planner = this.#plannerFor(rows);
    const { answer, steps } = await planner.plan(rows);
    if (steps.length > 0) await this.#plain.observe(this.#rules, this.request, steps, planner.key.areaAttribute);
    this.#steps.add(steps);
    return answer;
  }

  /** Counts the entries of the file's kinds and areas that the file lacks. */
  async countMissing(): Promise<number> {
    return (await this.#planner?.countMissing()) ?? 0;
  }

  /**
   * Writes the next batch in a transaction that is rolled back.
   *
   * @param isDryRun if false, a single batch needs no trial, because its transaction fails as a whole
   */
  async check(isDryRun: boolean): Promise<StepProgress> {
    this.#trials ??= this.#steps.inFileOrder();
    const { value: steps = [] } = this.#trials.next();
    const isOnly = steps.length === this.#steps.length;
    if (steps.length > 0 && (isDryRun || !isOnly))
      await this.replica
        .transact((transaction) => this.#try(transaction, steps))
        .catch((error: unknown) => {
          if (error !== ROLLBACK) throw problemIn(steps, error);
        });
    this.#triedCount += steps.length;
    return { rows: this.#triedCount, isComplete: this.#triedCount === this.#steps.length || !this.#plain.hasDoubt };
  }

  /** Writes the next batch. */
  async write(): Promise<WrittenRows> {
    const { replica, request } = this;
    const { id, file, hash, kind, references = [] } = request;
    const mayDependOnOrder = this.#plain.hasDoubt || references.some((one) => one.kind === (kind ?? one.kind));
    this.#writes ??= mayDependOnOrder ? this.#steps.inFileOrder() : this.#steps.inUuidOrder();
    const { value: steps = [] } = this.#writes.next();
    const rows = this.#writtenCount + steps.length;
    const isComplete = rows === this.#steps.length;
    const isRecovery = steps.some(({ row }) => row.state !== undefined);
    const work = async (transaction: Transaction): Promise<RowOutcome[]> => {
      expectPreviousBatch(internalsOf(replica).queries.database, this.#checkpoint);
      recordInHistory(transaction);
      const outcomes = await this.#apply(transaction, steps);
      await recordImport(transaction, { id, file, hash, isComplete, ...(isRecovery && { isRecovery }) });
      return outcomes;
    };
    const { changeId, result: outcomes } = await actingAs(replica, importActor(id, file))
      .transact(work)
      .catch((error: unknown) => {
        throw problemIn(steps, error);
      });
    this.#checkpoint = changeId ?? this.#checkpoint;
    this.#writtenCount = rows;
    return { outcomes, rows, isComplete };
  }

  /** Releases the rows. */
  async close(): Promise<void> {
    this.#previous.close();
    this.#steps.close();
  }

  #plannerFor(rows: readonly ImportRow[]): RowPlanner {
    this.#planner ??= new RowPlanner(this.replica, this.#rules, this.request, this.#previous, rows);
    return this.#planner;
  }

  async #apply(transaction: Transaction, steps: readonly Step[]): Promise<RowOutcome[]> {
    const uuids = steps.map(({ uuid }) => uuid);
    await readAhead(transaction, uuids);
    const outcomes: RowOutcome[] = [];
    try {
      for (const step of steps) outcomes.push(await writeRow(transaction, this.#rules, this.request, step));
    } catch (error) {
      throw problemAt(steps[outcomes.length]?.row.line, error);
    }
    return outcomes;
  }

  async #try(transaction: Transaction, steps: readonly Step[]): Promise<never> {
    const [rules, tried, references] = [this.#rules, this.#tried, this.#planner?.references];
    await this.#apply(transaction, references ? steps.map((step) => references.forTrial(step)) : steps);
    await checkTransaction(transaction, (uuid) => tried.entries.has(uuid));
    for (const { uuid, row, isCreation } of steps) {
      const entry = isCreation && !isFromExport(row) ? undefined : await transaction.get(uuid);
      const attributes = entry ? attributesToJson(entry.attributes) : row.attributes;
      const schema = entry ? rules.of(attributes) : rules.ofRow(row);
      try {
        tried.add(rules, uuid, attributes, row.hiddenValues || row.state ? {} : schema);
      } catch (error) {
        throw problemAt(row.line, error);
      }
      if (isCreation) references?.rolledBack.add(uuid);
    }
    throw ROLLBACK;
  }
}

/** The checks at the end of a transaction name an entry instead of a line. */
const problemIn = (steps: readonly Step[], error: unknown): unknown =>
  problemAt(steps.findLast(({ uuid }) => uuid === Object(error).entry)?.row.line, error);
