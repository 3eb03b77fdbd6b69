import type { Entry, Replica } from "@concordat/replica";
import { attributesToJson } from "../entry/entry-json.js";
import type { JsonObject } from "../json/json.js";
import { filledColumns, memberOf } from "./cells.js";
import { EntryTable } from "./entry-table.js";
import type { ImportRow, SimilarRow } from "./import-request.js";
import { looseText } from "./print.js";
import type { RowKey } from "./row-key.js";

/** For the rows of a list without a key: the entries that equal them, and those that they may be changes of. */
export class SimilarEntries {
  /** @param names the attributes of the first row @param keys those whose values differ in all first rows */
  private constructor(
    private readonly replica: Replica,
    private readonly table: EntryTable,
    private readonly names: readonly string[],
    private readonly keys: readonly string[],
    private readonly rowKey: RowKey,
  ) {}

  /** Reads all entries once. */
  static async read(replica: Replica, rows: readonly ImportRow[], rowKey: RowKey): Promise<SimilarEntries> {
    const names = Object.keys(rows[0]?.attributes ?? {});
    const keys = names.filter((name) => {
      const texts = rows.flatMap((row) => textAt(valuesOf(row), [name]) ?? []);
      return texts.length > 0 && new Set(texts).size === texts.length;
    });
    const columns = [names, ...(names.length > 1 ? keys.map((key) => [key]) : [])];
    const table = await EntryTable.of(replica.entries(), (entry) => {
      const values = attributesToJson(entry.attributes);
      return columns.map((some) => textAt(values, some));
    });
    return new SimilarEntries(replica, table, names, keys, rowKey);
  }

  /** The second of two equal rows is the second such entry. A table says nothing of what it has no column for. */
  async equalTo(rows: readonly ImportRow[]): Promise<(readonly [ImportRow, Entry])[]> {
    const found = await this.#entriesOf(rows, this.names, true);
    return rows.flatMap((row, at) => {
      const equal = found[at]?.find((entry) => differences(row, entry).length === 0);
      return equal ? [[row, equal] as const] : [];
    });
  }

  /** @param rows the new ones, by their index */
  async similarTo(rows: ReadonlyMap<number, ImportRow>): Promise<SimilarRow[]> {
    const similar: SimilarRow[] = [];
    for (const key of this.keys) {
      const found = await this.#entriesOf([...rows.values()], [key], false);
      for (const [at, [operation, row]] of [...rows].entries()) {
        const [entry, other] = found[at] ?? [];
        if (entry === undefined || other) continue;
        const shared = Object.keys(valuesOf(row)).filter((name) => Object.hasOwn(entry.attributes, name));
        const all = differences(row, entry);
        const differing = all.filter((name) => shared.includes(name));
        const [differs, isAlike] = [differing[0] ?? all[0], 2 * differing.length < shared.length];
        if (differs && shared.length > 1)
          similar.push({ operation, key, isFirst: key === this.keys[0], isAlike, differs });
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
      textAt(attributesToJson(entry.attributes), names) === texts[at] &&
      this.rowKey.isNear(rows[at] as ImportRow, entry);
    return uuids.map((some, at) => some.flatMap((uuid) => entries.get(uuid) ?? []).filter((one) => isFound(one, at)));
  }
}

const valuesOf = ({ attributes, isPart }: ImportRow): JsonObject => filledColumns(attributes, isPart);

/** `undefined` if none of these attributes has a value. */
const textAt = (values: JsonObject, names: readonly string[]): string | undefined => {
  let text: string | undefined;
  for (const name of names) {
    const one = looseText(memberOf(values, name));
    if (one !== undefined) text = `${text ?? ""}${name}\n${one}\n`;
  }
  return text;
};

const differences = (row: ImportRow, entry: Entry): readonly string[] => {
  const [values, here] = [valuesOf(row), attributesToJson(entry.attributes)];
  const names = Object.keys(row.isPart ? row.attributes : { ...row.attributes, ...here });
  return names.filter((name) => looseText(memberOf(values, name)) !== looseText(memberOf(here, name)));
};
