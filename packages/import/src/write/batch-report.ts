import { type Json, Problem } from "@concordat/json";
import type { Replica, Transaction, Uuid } from "@concordat/replica";
import { historyRulesIn, nameScopeOfReplica } from "@concordat/replica/internal";
import { quoted } from "../cell/cell.js";
import { isSpoilt } from "./cell-verdict.js";
import { type Cell, nameOfCell } from "./cells.js";
import type { ComparedRow } from "./compare-row.js";
import { type EntryRules, findDeclaration } from "./entry-rules.js";
import {
  type BatchFindings,
  type ColumnMisfit,
  type DifferentValue,
  EXAMPLES_MAX,
  type ImportRequest,
  type NewRowClass,
} from "./import-request.js";
import { ImportWarnings, mayBeRawKey } from "./import-warnings.js";
import { changesType, typeOfValue } from "./known-columns.js";
import { isCounter, WITHIN } from "./places.js";
import { hashOf, textOf } from "./print.js";
import type { RowKey } from "./row-key.js";
import type { Match } from "./row-matcher.js";
import { RowNames } from "./row-names.js";
import { isFromExport, type StoredRow } from "./stored-row.js";

/** Collects what the user should know about one batch of compared rows. It decides nothing about the rows. */
export class BatchReport {
  readonly warnings = new ImportWarnings();
  readonly misfits: ColumnMisfit[] = [];
  readonly newLines: Record<NewRowClass, number[]> = { listed: [], keyless: [], purged: [] };
  readonly #names: RowNames;
  readonly #edits: DifferentValue[] = [];
  readonly #kept: DifferentValue[] = [];
  readonly #open = new Map<string, { column: string; count: number; examples: DifferentValue[] }>();
  readonly #scopes: BatchFindings["scopes"] = { kind: { matched: [] }, area: { matched: [] } };
  #isUndecided = false;
  #replacedHash = 0;

  constructor(
    private readonly replica: Replica,
    private readonly rules: EntryRules,
    private readonly request: ImportRequest,
  ) {
    this.#names = new RowNames(nameScopeOfReplica(replica));
  }

  observeNew(transaction: Transaction, row: StoredRow): void {
    this.#names.judgeNew(row);
    this.#warnOfUnrecorded(transaction, row.attributes.kind, []);
  }

  /** @throws Problem `invalid_body` if the row would change the kind of its entry */
  observeCompared(transaction: Transaction, uuid: Uuid, given: StoredRow, compared: ComparedRow): void {
    const { request } = this;
    const { current, kept, open, row, schema, taken, undecided } = compared;
    const { kind } = row.attributes;
    // Two tables may share their primary keys, so an equal UUID does not prove that a row describes the entry.
    const isOtherKind = typeof kind === "string" && typeof current.kind === "string" && kind !== current.kind;
    if (isOtherKind && !isFromExport(row) && !request.replaces) {
      const kinds = `${textOf(current.kind)} instead of ${textOf(kind)}`;
      throw new Problem("invalid_body", `Entry ${uuid} has the same UUID, but its kind is ${kinds}.`);
    }
    const written = [...taken, ...undecided];
    const names = written.flatMap(({ file, name }) => (file === undefined ? [] : name));
    this.#names.judgeChange(given, current, names, compared.isAsExported);
    for (const cell of written) {
      const { name, here, file = null, place } = cell;
      if (mayBeRawKey(request, row, name)) this.warnings.observeValue(name, here, row.attributes[name]);
      if (!isCounter(schema, place)) this.#replacedHash += hashOf(uuid, place, textOf(here));
      const type = typeOfValue(here);
      if (row.isPart && !request.replaces && changesType(type, file) && !request.texts?.includes(name))
        this.misfits.push({
          column: compared.columnOf(cell),
          type,
          value: file,
          declaredIn: findDeclaration(this.rules, current, name),
        });
    }
    if (written.length > 0) this.#warnOfUnrecorded(transaction, current.kind, written);
    const addExamples = (examples: DifferentValue[], cells: readonly Cell[]): void => {
      for (const cell of cells.slice(0, EXAMPLES_MAX - examples.length)) examples.push(exampleOf(uuid, row.line, cell));
    };
    addExamples(this.#edits, taken);
    addExamples(this.#kept, kept);
    for (const cell of open) {
      const column = compared.columnOf(cell);
      const known = this.#open.getOrInsert(column, { column, count: 0, examples: [] });
      known.count += 1;
      addExamples(known.examples, [cell]);
    }
    this.#isUndecided ||= undecided.length > 0;
  }

  /** Records the kind and area of a row's matching entry. For a new row, records whether it lacks a kind or an area. */
  observeScope(key: RowKey, { row, entry }: Match, isCreated: boolean): void {
    const { kind, area } = this.#scopes;
    for (const use of key.hasOwnArea ? [kind] : [kind, area]) {
      const isArea = use === area;
      const given: Json | undefined = isArea ? key.givenArea(row) : row.attributes.kind;
      if (isCreated && row.isDerived && (given ?? null) === null && !(isArea && key.inheritsArea(row))) {
        const initial = isArea ? key.initialArea(row) : undefined;
        if (initial === undefined) use.lacking ??= row.line;
        else if (!use.initial?.some(([known]) => known === initial))
          use.initial = [...(use.initial ?? []), [initial, row.line]];
      }
      const stored = entry?.attributes[isArea ? key.areaAttribute : "kind"];
      const value = typeof stored === "string" ? stored : null;
      if (entry && use.matched.length < 2 && !use.matched.includes(value)) use.matched.push(value);
    }
  }

  async toJson(): Promise<BatchFindings> {
    return {
      edits: this.#edits,
      kept: this.#kept,
      openColumns: [...this.#open.values()],
      isUndecided: this.#isUndecided,
      newLines: this.newLines,
      replacedHash: this.#replacedHash,
      scopes: this.#scopes,
      misfits: this.misfits,
      undeclared: this.#names.undeclared,
      warnings: this.warnings.list(),
      rawKeys: await this.warnings.findRawKeys(this.replica),
    };
  }

  #warnOfUnrecorded(transaction: Transaction, kindValue: Json | undefined, cells: readonly Cell[]): void {
    const kind = typeof kindValue === "string" ? kindValue : this.rules.kindOf({})?.name;
    const { isExcluded, isRecorded } = historyRulesIn(transaction, kind);
    const warn = (message: string): void => this.warnings.add(message, message);
    if (isExcluded) warn(`An undo will not cover the kind ${quoted(kind ?? "")}, because the history excludes it.`);
    for (const { name } of isExcluded ? [] : cells)
      if (!isRecorded(name))
        warn(`An undo will not restore the values of ${quoted(name)}, because the history does not record them.`);
  }
}

const exampleOf = (uuid: Uuid, line: number, cell: Cell): DifferentValue => {
  const { here = null, file = null } = cell;
  // Leave the set element out of the name, because the example already displays the element as its value.
  const name = nameOfCell(cell)
    .replace(`${WITHIN}${JSON.stringify(here ?? file)}`, "")
    .replaceAll(WITHIN, ".");
  return { line, uuid, name, here, file, isSpoilt: isSpoilt(cell) || undefined };
};
