import { hash } from "node:crypto";
import type { Entry, Replica, Transaction, Uuid } from "@concordat/replica";
import { valueFromJson, valueToJson } from "../json/value-json.js";
import { Problem } from "../problem/problem.js";
import { printsOf } from "./cells.js";
import { derivedUuid } from "./derived-uuid.js";
import { type ImportNotes, printOfNames } from "./import-notes.js";
import type { ImportRequest, ImportRow } from "./import-request.js";
import { textOf } from "./print.js";
import { UuidsByText } from "./uuids-by-text.js";

/** Finds the entry of each row of one import: by its uuid, or by the value that the entry has now. */
export class KeyFinder {
  /** @param uuids by the text of their value, if the key has no index */
  private constructor(
    readonly run: Uuid,
    readonly key: string | undefined,
    private readonly uuids?: UuidsByText,
  ) {}

  /** Reads all entries once, if the key has no index. */
  static async open(replica: Replica, { id, key }: Pick<ImportRequest, "id" | "key">): Promise<KeyFinder> {
    if (key === undefined || replica.schema[key]?.unique || replica.schema[key]?.index) return new KeyFinder(id, key);
    const uuids = new UuidsByText(replica.status().totals.liveEntries);
    for await (const entry of replica.entries()) {
      const text = textAt(entry, key);
      if (text !== undefined) uuids.add(text, entry.uuid);
    }
    return new KeyFinder(id, key, uuids);
  }

  /**
   * By row of a list: the entries that have its key, of several at least two; without a key, the one with its uuid.
   * Empty if they cannot be read together, so that `uuidOf` names the row at fault.
   */
  async entriesOfAll(source: Source, rows: readonly ImportRow[]): Promise<Map<ImportRow, readonly Entry[]>> {
    const found = await this.#entriesOf(source, rows).catch(() => []);
    return new Map(found.map((entries, at) => [rows[at] as ImportRow, entries]));
  }

  async #entriesOf(source: Source, rows: readonly ImportRow[]): Promise<readonly (readonly Entry[])[]> {
    const { key, uuids } = this;
    const own = rows.map(({ uuid }) => uuid);
    if (key === undefined) return (await getMany(source, own)).map((entry) => (entry ? [entry] : []));
    const texts = rows.map(({ attributes }) => textOf(attributes[key]));
    const keyed = rows.filter((row) => this.#hasKey(row));
    const candidates = uuids && new Set(texts.flatMap((text) => uuids.get(text)));
    const entries = await (candidates ? getMany(source, [...candidates]) : indexedEntries(source, key, keyed));
    const byText = new Map<string | undefined, Entry[]>(texts.map((text) => [text, []]));
    for (const entry of entries) if (entry) byText.get(textAt(entry, key))?.push(entry);
    return texts.map((text) => byText.get(text) ?? []);
  }

  /** What `uuidOf` will read for a row whose key no entry has. */
  guessesOf(row: ImportRow): readonly Uuid[] {
    return [row.uuid, ...(row.former ?? []), ...(this.#hasKey(row) ? [keyUuid(this.key, row, 0)] : [])];
  }

  /**
   * @param known what `entriesOfAll` has of it
   * @throws Problem `invalid_body` if several entries have the key of the row
   */
  async uuidOf(notes: ImportNotes, row: ImportRow, known?: readonly Entry[]): Promise<Uuid> {
    const { transaction } = notes;
    const { uuid, isDerived, former = [] } = row;
    const { key } = this;
    if (key !== undefined && this.#hasKey(row)) {
      const [found, other] = known ?? (await this.#entriesOf(transaction, [row])).flat();
      if (other) throw new Problem("invalid_body", `${key} ${textAt(other, key)} is in several entries: it is no key`);
      if (found) return found.uuid;
      for (const one of [uuid, ...former]) if (await wasThere(notes, one)) return one;
      return uuidOfKey(notes, key, row);
    }
    for (const one of former) if ((await transaction.lookup(one)).kind !== "absent") return one;
    if (isDerived || (await transaction.lookup(uuid)).kind !== "tombstone") return uuid;
    // Up to 0.2.0, what had been deleted returned under another uuid.
    return (await transaction.get(derivedUuid(uuid, "deleted")))?.uuid ?? uuid;
  }

  #hasKey({ isDerived, attributes }: ImportRow): boolean {
    return isDerived === true && this.key !== undefined && (attributes[this.key] ?? null) !== null;
  }
}

type Source = Replica | Transaction;

const getMany = (source: Source, uuids: readonly Uuid[]): Promise<(Entry | undefined)[]> =>
  "getMany" in source ? source.getMany(uuids) : Promise.all(uuids.map((uuid) => source.get(uuid)));

/** A query compares each entry that it finds with each of its values. */
const QUERY_VALUES_MAX = 16;

const indexedEntries = async (source: Source, key: string, rows: readonly ImportRow[]): Promise<Iterable<Entry>> => {
  const values = rows.map(({ attributes }) => valueFromJson(attributes[key] ?? null, `/attributes/${key}`));
  const found = new Map<Uuid, Entry>();
  while (values.length > 0) {
    const where = { [key]: { in: values.splice(0, QUERY_VALUES_MAX) } };
    for (const one of (await source.query({ where, limit: 2 * QUERY_VALUES_MAX })).entries) found.set(one.uuid, one);
  }
  return found.values();
};

/** Version 8 (RFC 9562): a way of our own. */
const keyUuid = (key = "", { attributes }: ImportRow, times: number): Uuid => {
  const hex = hash("sha256", `${key}\n${textOf(attributes[key])}\n${times}`);
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20, 32)}` as Uuid;
};

/** Whether the entry is there, or deleted, or purged after a list had named it. */
export const wasThere = async (notes: ImportNotes, uuid: Uuid): Promise<boolean> =>
  (await notes.transaction.lookup(uuid)).kind !== "absent" || (await notes.listedAs(uuid)) !== undefined;

const textAt = ({ attributes }: Entry, key: string): string | undefined =>
  Object.hasOwn(attributes, key) ? textOf(valueToJson(attributes[key] as never)) : undefined;

/** Numbers are given again: an entry that has another one now, or was unlike the row, is somebody else. */
const uuidOfKey = async (notes: ImportNotes, key: string, row: ImportRow): Promise<Uuid> => {
  const [text, names] = [textOf(row.attributes[key]), Object.keys(row.attributes)];
  for (let times = 0; ; times += 1) {
    const uuid = keyUuid(key, row, times);
    const found = await notes.transaction.lookup(uuid);
    if (found.kind === "live" && textAt(found.entry, key) === text) return uuid;
    if (found.kind === "live") continue;
    const listedAs = await notes.listedAs(uuid);
    if (listedAs === undefined) return uuid;
    if (found.kind === "absent" && listedAs !== printOfNames(names)) continue;
    const [note, own] = [await notes.of(uuid), printsOf(notes.schema, uuid, row)];
    const known = names.filter((name) => name !== key && notes.lastPrints(note, name) !== undefined);
    const unlike = known.filter((name) => own[name] !== notes.lastPrints(note, name)?.[name]).length;
    if (unlike === 0 || unlike * 2 < known.length) return uuid;
  }
};
