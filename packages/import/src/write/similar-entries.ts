import type { JsonObject } from "@concordat/json";
import { attributesToJson } from "@concordat/json";
import type { Entry, Replica } from "@concordat/replica";
import { filledColumns, memberOf } from "./cells.js";
import { EntryTable } from "./entry-table.js";
import type { ImportRow, SimilarRow } from "./import-request.js";
import { looseText } from "./print.js";
import type { RowKey } from "./row-key.js";

/** The number of attribute names is limited, because JSON rows may each have different properties. */
const NAMES_MAX = 100;
/** The number of entries to sample when checking a column for duplicate values. */
const SAMPLE_MAX = 1_000;
/** The maximum fraction of accidental duplicates that a key column may contain. */
const REPEATED_MAX = 0.25;

/**
 * Finds matching entries for the rows of a file that has no key column. Matches include identical entries, and similar
 * entries that the rows may be intended to update.
 */
export class SimilarEntries {
  /**
   * @param names the attributes of the first rows
   * @param keys the attributes whose values are all distinct in those rows
   */
  private constructor(
    private readonly replica: Replica,
    private readonly table: EntryTable,
    private readonly names: readonly string[],
    private readonly keys: readonly string[],
    private readonly rowKey: RowKey,
  ) {}

  /** Builds the index by scanning all entries once. */
  static async read(replica: Replica, rows: readonly ImportRow[], rowKey: RowKey): Promise<SimilarEntries> {
    const names = [...new Set(rows.flatMap(({ attributes }) => Object.keys(attributes)))].slice(0, NAMES_MAX);
    const textsIn = (all: readonly JsonObject[], name: string) => all.flatMap((values) => textAt(values, [name]) ?? []);
    const listed = rows.map(valuesOf);
    const keys = names.filter((name) => names.length > 1 && repeatedShare(textsIn(listed, name)) === 0);
    const columns = [names, ...keys.map((key) => [key])];
    const sample: JsonObject[] = [];
    let hasSimilar = false;
    const table = await EntryTable.of(replica.entries(), (entry) => {
      const values = attributesToJson(rowKey.withDeclaredNames(entry, names).attributes);
      const shared = names.filter((name) => name in values).length;
      const isOfList = sample.length < SAMPLE_MAX && 2 * shared > names.length;
      if (isOfList && rowKey.isNear(rows[0] as ImportRow, entry)) sample.push(values);
      hasSimilar ||= shared > 1;
      // An entry that shares at most one attribute name with the rows is considered unrelated.
      return (shared > 1 ? columns : [names]).map((some) => textAt(values, some));
    });
    const unrepeated = keys.filter((key) => hasSimilar && !(repeatedShare(textsIn(sample, key)) > REPEATED_MAX));
    return new SimilarEntries(replica, table, names, unrepeated, rowKey);
  }

  /**
   * Pairs rows with identical entries. The second of two identical rows matches the second such entry. For CSV,
   * attributes without a column are ignored.
   */
  async equalTo(rows: readonly ImportRow[]): Promise<(readonly [ImportRow, Entry])[]> {
    const found = await this.#entriesOf(rows, this.names, true);
    return rows.flatMap((row, at) => {
      const equal = found[at]?.find((entry) => differences(row, this.#named(entry)).length === 0);
      return equal ? [[row, equal] as const] : [];
    });
  }

  /** Finds existing entries that the new rows may be intended to update. `rows` is keyed by row index. */
  async similarTo(rows: ReadonlyMap<number, ImportRow>): Promise<SimilarRow[]> {
    const similar: SimilarRow[] = [];
    for (const key of this.keys) {
      const found = await this.#entriesOf([...rows.values()], [key], false);
      for (const [at, [operation, row]] of [...rows].entries()) {
        const [entry, other] = found[at] ?? [];
        if (entry === undefined || other) continue;
        const likeness = likenessOf(row, this.#named(entry));
        if (likeness) similar.push({ operation, uuid: entry.uuid, key, isFirst: key === this.keys[0], ...likeness });
      }
    }
    return similar;
  }

  async #entriesOf(rows: readonly ImportRow[], names: readonly string[], skips: boolean): Promise<Entry[][]> {
    const texts = rows.map((row) => textAt(valuesOf(row), names));
    const uuids = texts.map((text, at) =>
      text === undefined ? [] : this.table.get(text, skips ? rows[at]?.times : 0),
    );
    const entries = new Map((await this.replica.getMany([...new Set(uuids.flat())])).map((one) => [one?.uuid, one]));
    const isFound = (entry: Entry, at: number): boolean =>
      textAt(attributesToJson(this.#named(entry).attributes), names) === texts[at] &&
      this.rowKey.isNear(rows[at] as ImportRow, entry);
    return uuids.map((some, at) => some.flatMap((uuid) => entries.get(uuid) ?? []).filter((one) => isFound(one, at)));
  }

  #named(entry: Entry): Entry {
    return this.rowKey.withDeclaredNames(entry, this.names);
  }
}

/** Returns the fraction of duplicate strings, or NaN for an empty list. */
const repeatedShare = (texts: readonly string[]): number => 1 - new Set(texts).size / texts.length;

const valuesOf = ({ attributes, isPart }: ImportRow): JsonObject => filledColumns(attributes, isPart);

/** Combines the values of the given attributes into one string. Returns `undefined` if none of them has a value. */
const textAt = (values: JsonObject, names: readonly string[]): string | undefined => {
  let text: string | undefined;
  for (const name of names) {
    const one = looseText(memberOf(values, name));
    if (one !== undefined) text = `${text ?? ""}${name}\n${one}\n`;
  }
  return text;
};

const differences = (row: ImportRow, entry: Entry): readonly string[] => {
  const values = valuesOf(row);
  const here = attributesToJson(entry.attributes);
  const names = Object.keys(row.isPart ? row.attributes : { ...row.attributes, ...here });
  return names.filter((name) => looseText(memberOf(values, name)) !== looseText(memberOf(here, name)));
};

/** Describes how similar a row is to an entry. Returns `undefined` if they are equal or share only one attribute. */
const likenessOf = (row: ImportRow, entry: Entry): Pick<SimilarRow, "differs" | "isAlike" | "isNext"> | undefined => {
  const values = valuesOf(row);
  const all = differences(row, entry);
  const shared = Object.keys(values).filter((name) => Object.hasOwn(entry.attributes, name));
  const differing = all.filter((name) => shared.includes(name));
  const differs = differing[0] ?? all[0];
  if (differs === undefined || shared.length < 2) return undefined;
  const isNumber = (name: string): boolean => typeof values[name] === "number";
  const hasSameWords = differing.every(isNumber) && shared.length - differing.length > 1;
  const isNext = differing.includes(Object.keys(values)[0] ?? "") && /\dZ?$/.test(String(values[differs]));
  return { differs, isAlike: 2 * differing.length < shared.length || hasSameWords, isNext };
};
