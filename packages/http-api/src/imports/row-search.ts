import { type Entry, notesIn, type Replica, type ReplicaStatus, type Uuid } from "@concordat/replica";
import { attributesToJson } from "../entry/entry-json.js";
import type { Json } from "../json/json.js";
import { valueAt } from "./cells.js";
import { uuidOfText } from "./derived-uuid.js";
import { EntryRules } from "./entry-rules.js";
import { EntryTable } from "./entry-table.js";
import type { ImportRequest, ImportRow, SimilarRow } from "./import-request.js";
import { looseText, textOf } from "./print.js";
import { SimilarEntries } from "./similar-entries.js";
import { otherReading } from "./typed-row.js";

/** By row: the entries that it may mean. */
export type FoundEntries = Map<ImportRow, readonly Entry[]>;

/** To find an entry by an index takes about as long as to read so many in their order. */
const INDEX_COST = 8;

/** Finds the entries of the rows of one import: by a uuid, by the value of the key, or else by all values of a row. */
export class RowSearch {
  /** The one that was named, or else a unique attribute, once a list has begun. */
  key: string | undefined;
  #mayChooseKey: boolean;
  /** Until reading all entries once costs less. */
  #indexedRowsLeft: number;
  readonly #newSteps = new Set<string>();
  #byKey: Promise<EntryTable> | undefined;
  #similar: Promise<SimilarEntries> | undefined;

  /** @param isBlank whether the node has never had an entry, as far as it knows */
  private constructor(
    private readonly replica: Replica,
    private readonly request: Pick<ImportRequest, "key" | "restarts">,
    readonly status: ReplicaStatus,
    private readonly isBlank: boolean,
  ) {
    this.key = request.key;
    this.#mayChooseKey = request.key === undefined && !request.restarts;
    this.#indexedRowsLeft = status.totals.liveEntries / INDEX_COST;
  }

  static async open(replica: Replica, { key, restarts }: Pick<ImportRequest, "key" | "restarts">): Promise<RowSearch> {
    const status = replica.status();
    const isEmpty = status.totals.liveEntries + status.totals.tombstones === 0;
    const first = isEmpty ? await replica.transact((transaction) => notesIn(transaction).list("").next()) : undefined;
    return new RowSearch(replica, { key, restarts }, status, first?.result.done === true);
  }

  /** Of a row of a list, if it has one. */
  keyOf({ isDerived, attributes }: ImportRow): Json | undefined {
    return isDerived && this.key !== undefined ? valueAt(attributes, this.key) : undefined;
  }

  /** What the node notes the entry of a row under: it follows from the key, or else from the row. */
  nameOf(row: ImportRow): Uuid {
    const value = this.keyOf(row);
    return value === undefined ? row.uuid : uuidOfText(`${this.key}\n${textOf(value)}\n0`);
  }

  /** That of a new entry: equal on all nodes, and by a key another one in another domain, area, kind or list. */
  uuidOf(row: ImportRow, times = 0): Uuid {
    const [value, { attributes }, { domainUuid, site }] = [this.keyOf(row), row, this.status];
    if (value === undefined) return row.uuid;
    const place = [attributes[site?.attribute ?? "area"] ?? site?.writes[0], attributes.kind];
    return uuidOfText(
      JSON.stringify([domainUuid, place, Object.keys(attributes).sort(), this.key, looseText(value), times]),
    );
  }

  hasKeyOf(row: ImportRow, entry: Entry | undefined, key = this.key ?? ""): boolean {
    if (entry === undefined || keyText(entry, key) !== looseText(valueAt(row.attributes, key))) return false;
    return this.replica.schema[key]?.unique === true || this.#isNear(row, entry);
  }

  /** Each kind and each area may count from 1. */
  #isNear({ attributes }: ImportRow, entry: Entry): boolean {
    const [{ kind = null }, { site }] = [attributes, this.status];
    const isOtherKind = kind !== null && kind !== entry.attributes.kind;
    if (isOtherKind && new EntryRules(this.replica).kindOf(attributes)) return false;
    return site === undefined || (attributes[site.attribute] ?? site.writes[0]) === entry.attributes[site.attribute];
  }

  /** @returns `undefined` if all rows are known to be new */
  async entriesOf(rows: readonly ImportRow[]): Promise<FoundEntries | undefined> {
    const listed = rows.filter(({ isDerived }) => isDerived);
    if (this.#mayChooseKey && listed.length > 0) {
      this.key = await this.#uniqueKeyOf(listed);
      this.#mayChooseKey = false;
    }
    if (this.isBlank || this.#newSteps.has(nameOfStep(rows))) return undefined;
    const found: FoundEntries = new Map();
    // No other entry has a unique value than the one that has its uuid from it, as most have.
    const isUnique = this.replica.schema[this.key ?? ""]?.unique === true;
    const guessed = rows.filter((row) => isUnique || this.keyOf(row) === undefined);
    const own = await this.replica.getMany(guessed.map((row) => this.uuidOf(row)));
    for (const [at, row] of guessed.entries())
      if (own[at] && (this.keyOf(row) === undefined || this.hasKeyOf(row, own[at]))) found.set(row, [own[at]]);
    const keyed = listed.filter((row) => !found.has(row) && this.keyOf(row) !== undefined);
    for (const [row, entries] of await this.#keyedEntries(this.key ?? "", keyed)) found.set(row, entries);
    const lost = this.request.restarts ? [] : listed.filter((row) => !found.has(row));
    if (lost.length === 0) return found;
    this.#similar ??= SimilarEntries.read(this.replica, listed, (row, entry) => this.#isNear(row, entry));
    for (const [row, entry] of await (await this.#similar).equalTo(lost)) found.set(row, [entry]);
    return found;
  }

  /** A plan has found all rows of a step to be new: writing need not search again. */
  noteNew(rows: readonly ImportRow[]): void {
    this.#newSteps.add(nameOfStep(rows));
  }

  /** Of the new rows of a list without a key, by their index: those that may be changed entries. */
  async similarTo(rows: ReadonlyMap<number, ImportRow>): Promise<readonly SimilarRow[]> {
    return (this.key === undefined && (await this.#similar)?.similarTo(rows)) || [];
  }

  /** Of several, the one that finds most entries: the others have changed. */
  async #uniqueKeyOf(rows: readonly ImportRow[]): Promise<string | undefined> {
    const rules = new EntryRules(this.replica);
    const isKey = ({ attributes }: ImportRow, name: string): boolean =>
      typeof attributes[name] !== "object" && rules.of(attributes)[name]?.unique === true;
    const keys = new Set(rows.flatMap((row) => Object.keys(row.attributes).filter((name) => isKey(row, name))));
    let [best, most] = [[...keys][0], 0];
    for (const key of keys.size > 1 ? keys : []) {
      const keyed = rows.filter((row) => isKey(row, key));
      const { length } = (await this.#indexedEntries(key, keyed)) ?? [];
      if (length > most) [best, most] = [key, length];
    }
    return best;
  }

  async #keyedEntries(key: string, rows: readonly ImportRow[]): Promise<FoundEntries> {
    if (rows.length === 0) return new Map();
    const texts = rows.map(({ attributes }) => looseText(valueAt(attributes, key)) ?? "");
    this.#indexedRowsLeft -= rows.length;
    let entries = this.#indexedRowsLeft < 0 ? undefined : await this.#indexedEntries(key, rows);
    if (entries === undefined) {
      this.#byKey ??= EntryTable.of(this.replica.entries(), (entry) => [keyText(entry, key)]);
      const table = await this.#byKey;
      const uuids = new Set<Uuid>(texts.flatMap((text) => table.get(text)));
      entries = (await this.replica.getMany([...uuids])).flatMap((entry) => entry ?? []);
    }
    const byText = new Map<string | undefined, Entry[]>(texts.map((text) => [text, []]));
    for (const entry of entries) byText.get(keyText(entry, key))?.push(entry);
    const meant = (row: ImportRow, at: number): Entry[] =>
      (byText.get(texts[at]) ?? []).filter((entry) => this.hasKeyOf(row, entry, key));
    return new Map(rows.map((row, at) => [row, meant(row, at)]));
  }

  /** `undefined` if no one index serves all rows. */
  async #indexedEntries(key: string, rows: readonly ImportRow[]): Promise<readonly Entry[] | undefined> {
    const rules = new EntryRules(this.replica);
    const [only, ...more] = new Set(rows.map(({ attributes }) => attributes.kind && rules.kindOf(attributes)));
    const [schema, kind] =
      rules.all().find(([{ [key]: one }, kind]) => (one?.unique || one?.index) && (!kind || kind === only)) ?? [];
    const values = rows.map(({ attributes }) => attributes[key] ?? null);
    if (schema === undefined || (kind && more.length > 0) || values.some((json) => typeof json === "object")) return;
    const others = schema[key]?.type === undefined ? values.flatMap((json) => otherReading(json) ?? []) : [];
    return rules.entriesWith(key, [...values, ...others], kind).catch((error: unknown) => {
      // A value of another type is refused when its row is written, and a new index may not be complete yet.
      if (!["invalid_argument", "not_indexed"].includes(Object(error).code)) throw error;
      return undefined;
    });
  }
}

const nameOfStep = (rows: readonly ImportRow[]): string => `${rows.length} ${rows[0]?.uuid} ${rows.at(-1)?.uuid}`;

const keyText = ({ attributes }: Entry, key: string): string | undefined => {
  const value = attributes[key];
  const isPlain = typeof value === "string" || Number.isSafeInteger(value);
  return isPlain ? String(value) : looseText(valueAt(attributesToJson(attributes), key));
};
