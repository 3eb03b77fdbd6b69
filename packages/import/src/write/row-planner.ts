import { ruvSummary } from "@concordat/crdt";
import { Problem } from "@concordat/json";
import { type Replica, readAhead, type Transaction } from "@concordat/replica";
import { internalsOf, isRevertStep, isUnused } from "@concordat/replica/internal";
import { quoted } from "../cell/cell.js";
import { BatchReport } from "./batch-report.js";
import { exportedMicros, isAsRow } from "./cells.js";
import { compareRow, mayConfirmCount } from "./compare-row.js";
import type { EntryRules } from "./entry-rules.js";
import type { ImportRequest, ImportRow, PlannedRows, RowOutcome } from "./import-request.js";
import { mayBeRawKey, RECOVERY_TOPIC } from "./import-warnings.js";
import { chooseKey, findDnName, suggestKey } from "./key-choice.js";
import { KnownColumns } from "./known-columns.js";
import { ListedEntries } from "./listed-entries.js";
import type { PreviousRows } from "./previous-rows.js";
import { RowKey } from "./row-key.js";
import { type Match, RowMatcher } from "./row-matcher.js";
import { mapRows, problemAt } from "./row-problem.js";
import { RowReferences } from "./row-references.js";
import { givenRow, isFromExport, type StoredRow, storedRow } from "./stored-row.js";
import { typedRow } from "./typed-row.js";
import type { Step } from "./write-row.js";

/** Compares the rows of one file with the database, and finds the steps that the import has to write. */
export class RowPlanner {
  readonly key: RowKey;
  readonly references: RowReferences | undefined;
  readonly #matcher: RowMatcher;
  readonly #columns: KnownColumns;
  readonly #listed = new ListedEntries();
  #hasCheckedKey = false;

  /** @param first the first rows of the previous edition, or else of the file. They determine the key. */
  constructor(
    private readonly replica: Replica,
    private readonly rules: EntryRules,
    private readonly request: ImportRequest,
    private readonly previous: PreviousRows,
    first: readonly ImportRow[],
  ) {
    this.key = new RowKey(replica, request, chooseKey(rules, request, first));
    this.references = request.references && new RowReferences(replica, request, this.key);
    this.#matcher = new RowMatcher(replica, rules, request, this.key, findDnName(first));
    this.#columns = new KnownColumns(replica, request.kind);
  }

  addPrevious(given: readonly ImportRow[]): void {
    const rows = mapRows(given, (row) => this.key.scoped(row));
    this.previous.add(mapRows(rows, (row) => [this.#nameOf(row), row.attributes]));
  }

  /** Counts the entries of the file's kinds and areas that the file lacks. */
  async countMissing(): Promise<number> {
    return this.key.column === undefined ? 0 : this.#listed.countMissing(this.replica, this.key);
  }

  /** Compares the next rows of the file. */
  async plan(given: readonly ImportRow[]): Promise<{ readonly answer: PlannedRows; readonly steps: readonly Step[] }> {
    const { key, replica, request, rules } = this;
    this.#expectSameKey(given);
    const report = new BatchReport(replica, rules, request);
    const scoped = mapRows(given, (row) => key.scoped(row));
    const resolved = await this.references?.resolve(scoped, async (some) =>
      (await this.#matcher.identify(mapRows(some, (row) => this.#stored(row)))).map(({ uuid }) => uuid),
    );
    const rows = mapRows(resolved?.rows ?? scoped, (row) => this.#stored(row, report));
    await this.#checkColumns(rows, report);
    const matches = await this.#matcher.matchNext(rows);
    const open = mapRows(rows, (_, at) => (this.#isUpToDate(matches[at] as Match) ? [] : at)).flat();
    const openRows = await this.#withPrevious(open.map((at) => [matches[at] as Match, scoped[at] as ImportRow]));
    const outcomes = matches.map((): RowOutcome => "same");
    const steps: Step[] = [];
    const judgeAll = async (transaction: Transaction): Promise<void> => {
      const uuids = open.map((at) => (matches[at] as Match).uuid);
      await readAhead(transaction, uuids);
      for (const [index, at] of open.entries()) {
        const match = { ...(matches[at] as Match), row: openRows[index] as StoredRow };
        const { outcome, restores } = await this.#judge(transaction, match, report).catch((error: unknown) => {
          throw problemAt(match.row.line, error);
        });
        outcomes[at] = outcome;
        if (outcome !== "created" && outcome !== "changed") continue;
        const { uuid, row } = match;
        steps.push({ uuid, row, isCreation: outcome === "created", restores, substitutes: resolved?.substitutes(at) });
      }
    };
    if (open.length > 0) await replica.transact(judgeAll);
    // An LDIF file is compared again if the database spells its key in another case.
    if (!report.misfits.some((one) => "spelling" in one && key.columns.includes(one.column)))
      await this.#matcher.expectDistinctDns(rows, (at) => outcomes[at] === "created");
    for (const [at, match] of matches.entries()) {
      report.observeScope(key, match, outcomes[at] === "created");
      if (key.column !== undefined) this.#listed.add(key, match.row, match.entry?.uuid);
    }
    const answer: PlannedRows = {
      ...(await report.toJson()),
      outcomes,
      keyColumns: key.columns,
      suggestedKey: suggestKey(rules, key, scoped[0]),
      keyed: matches.filter(({ row, isKeyless }) => row.isDerived && !isKeyless).length,
      known: matches.filter(({ row }, at) => !isFromExport(row) && outcomes[at] !== "created").length,
      doubledLine: matches.find(({ repeat }) => repeat === "different")?.row.line,
      references: resolved?.matches(outcomes, matches),
    };
    return { answer, steps };
  }

  /** Decides what the import does with a row that differs from its entry, or that has no entry. */
  async #judge(
    transaction: Transaction,
    match: Match,
    report: BatchReport,
  ): Promise<{ readonly outcome: RowOutcome; readonly restores?: boolean }> {
    const { request, rules } = this;
    const { row, uuid } = match;
    if (row.state !== undefined)
      report.warnings.add(RECOVERY_TOPIC, "An import of discarded entries cannot be undone.");
    const found = isUnused(transaction, uuid) ? undefined : await transaction.lookup(uuid);
    if (found?.kind === "live") {
      const restores = request.replaces === true;
      if (row.state !== undefined) return { outcome: "changed", restores };
      const compared = await compareRow(transaction, rules, request, row, found.entry);
      report.observeCompared(transaction, uuid, row, compared);
      if (compared.taken.length > 0 || (request.replaces && row.hiddenValues)) return { outcome: "changed", restores };
      return { outcome: compared.kept.length + compared.undecided.length > 0 ? "kept" : "same" };
    }
    const tombstone = found?.kind === "tombstone" ? found : undefined;
    // An undo deletes the entries that its import has created, which is no reason to skip their rows.
    const restores = tombstone
      ? request.replaces || (await isRevertStep(transaction, tombstone.deletedAt))
      : request.replaces && row.state !== undefined;
    const isWanted = row.state !== undefined || (tombstone ? restores : this.#isNew(row, report));
    if (!isWanted || request.skipsNew) return { outcome: "deleted" };
    report.observeNew(transaction, row);
    this.#classifyNew(match, report);
    return { outcome: "created", restores: restores === true };
  }

  /** Returns whether a row that has neither an entry nor a tombstone creates its entry. */
  #isNew(row: ImportRow, report: BatchReport): boolean {
    const { appliesEdits, keepsChanges, replaces, skipsNew } = this.request;
    if (replaces) return true;
    if (row.previous) return false;
    const micros = row.isDerived ? undefined : (row.since ?? exportedMicros(row));
    if (appliesEdits || micros === undefined) return true;
    if (micros > ruvSummary(internalsOf(this.replica).queries.database.state.ruv).newestPurged) return true;
    if (!keepsChanges && !skipsNew) report.newLines.purged.push(row.line);
    return false;
  }

  #classifyNew({ row, isKeyless }: Match, report: BatchReport): void {
    const { column } = this.key;
    if (isFromExport(row) && !row.isDerived) return;
    if (!isKeyless || column !== undefined) report.newLines.listed.push(row.line);
    else if (this.#matcher.equal.hasNeighbours(row)) report.newLines.keyless.push(row.line);
    if (!isKeyless || column === undefined) return;
    const message = `The row has no ${quoted(column)}, so it becomes a new entry whenever one of its cells changes.`;
    report.warnings.add("keyless", message, row.line);
  }

  #isUpToDate({ row, entry, repeat }: Match): boolean {
    if (repeat || entry === undefined) return repeat !== undefined;
    const schema = this.rules.of(row.attributes.kind ? row.attributes : (entry.attributes as ImportRow["attributes"]));
    const named = this.rules.withStoredNames(row, entry.attributes);
    return !mayConfirmCount(schema, this.request, named, entry) && isAsRow(schema, named, entry);
  }

  /** Gives each row the values that its author has seen, as far as a list shows them. */
  async #withPrevious(pairs: readonly (readonly [Match, ImportRow])[]): Promise<StoredRow[]> {
    const found = pairs.map(([, row]) => {
      const attributes = this.request.hasPrevious ? this.previous.get(this.#nameOf(row)) : undefined;
      return attributes && { ...row, attributes };
    });
    const present = found.filter((row) => row !== undefined);
    const linked = ((await this.references?.link(present)) ?? present).values();
    return pairs.map(([{ row, entry, isKeyless }], at) => {
      const earlier = found[at] && linked.next().value?.attributes;
      // The entry of a row without a key has been found by the very values of that row.
      const previous = isKeyless && entry ? givenRow(row).attributes : earlier;
      return previous ? { ...row, previous } : row;
    });
  }

  /** Returns the string that identifies a row in every edition. Its foreign keys must not have been resolved. */
  #nameOf(row: ImportRow): string {
    return this.key.nameOf(this.#stored(row));
  }

  #stored(row: ImportRow, report?: BatchReport): StoredRow {
    const { key, request, rules } = this;
    key.expectStable(row);
    const schema = rules.ofRow(row);
    const warn = (topic: string, message: string): void => report?.warnings.add(topic, message, row.line);
    const typed = typedRow(schema, row, undefined, { texts: request.texts, timeZone: request.timeZone, warn });
    return storedRow(schema, key.atSite(typed), { defaults: rules.defaultsOf(row.attributes) });
  }

  #expectSameKey(rows: readonly ImportRow[]): void {
    if (this.#hasCheckedKey || !this.request.hasPrevious) return;
    this.#hasCheckedKey = true;
    if (chooseKey(this.rules, this.request, rows).join() === this.key.columns.join()) return;
    throw problemAt(rows[0]?.line, new Problem("invalid_body", "The previous edition does not have the same key."));
  }

  /** Runs the checks that do not depend on a row's entry. */
  async #checkColumns(rows: readonly ImportRow[], { misfits, warnings }: BatchReport): Promise<void> {
    const { request } = this;
    misfits.push(...(await this.#columns.misfitsOf(rows, request.texts)));
    const storedUuidsOf = await this.#columns.storedUuids();
    for (const row of rows) {
      if (request.timeZone) warnings.observeLocalTimes(this.rules.ofRow(row), row);
      for (const [name, uuids] of storedUuidsOf(row.attributes.kind))
        if (mayBeRawKey(request, row, name))
          for (const uuid of uuids) warnings.observeValue(name, uuid, row.attributes[name]);
    }
  }
}
