import type { EntryState, Uuid } from "@concordat/crdt";
import { plainRegister, readEntryKind, readValue } from "@concordat/protocol";
import { KIND } from "../api/entry-kinds.js";
import { placementOfRecord } from "../database/area.js";
import { type RowSource, visibleRows } from "../database/combined-rows.js";
import type { Database } from "../database/database.js";
import { entryKey, uuidsOfReferenceKey } from "../database/key-space.js";
import { storedEntryOf } from "../database/rows.js";
import { nameOfRule } from "../database/rule-list.js";
import { stateOfRecord } from "../database/stored-state.js";
import { fixedAreaOf } from "./fixed-areas.js";
import { fixedAttributeOf, fixedKindsOf } from "./fixed-kinds.js";
import { parentOf, parentRulesOf } from "./parents.js";

/** The result of comparing some references with the areas of their targets. */
export interface Separations {
  /** The children that stay in an area which differs from their parent's area, by the key of their reference. */
  readonly children: ReadonlyMap<Uint8Array, EntryState>;
  /** The targets whose kind can have such children. */
  readonly parents: ReadonlySet<Uuid>;
}

/**
 * Finds the children that cannot follow their live parent, because their area is fixed, or because the parent's UUID
 * was created in several areas. Like other references, they are checked only on full nodes. Only the entries whose
 * areas differ are decoded.
 *
 * @param keys the keys of reference rows.
 */
export const findSeparations = async (
  database: Database,
  source: RowSource,
  keys: readonly Uint8Array[],
): Promise<Separations> => {
  const [attribute, parentKinds] = [separatingAttributeOf(database), parentKindsOf(database)];
  const children = new Map<Uint8Array, EntryState>();
  if (attribute === undefined || database.site || parentKinds.size === 0) return { children, parents: new Set() };
  const areaOf = (record: Uint8Array) => placementOfRecord(record, database.table.servers, attribute).area;
  const references = keys.map((key) => ({ key, ...uuidsOfReferenceKey(key) }));
  const parentAreas = new Map<Uuid, string | undefined>();
  for (const [uuid, record] of await readLive(database, source, new Set(references.map(({ target }) => target))))
    if (mayBeOfKind(record, parentKinds)) parentAreas.set(uuid, areaOf(record));
  const toParents = references.filter(({ target }) => parentAreas.has(target));
  const referrers = await readLive(database, source, new Set(toParents.map(({ referrer }) => referrer)));
  for (const { key, referrer, target } of toParents) {
    const record = referrers.get(referrer);
    if (record === undefined || areaOf(record) === parentAreas.get(target)) continue;
    const child = stateOfRecord(database, record);
    if (parentOf(database, child)?.uuid !== target) continue;
    if (database.hasCombined || fixedAreaOf(database, child) !== undefined) children.set(key, child);
  }
  return { children, parents: new Set(parentAreas.keys()) };
};

/** Returns the area attribute, or `undefined` if every child follows its parent. */
export const separatingAttributeOf = (database: Database): string | undefined =>
  fixedAttributeOf(database) ?? (database.hasCombined ? database.state.areaFeed?.attribute : undefined);

/** Returns the kinds whose children may stay behind. */
const parentKindsOf = (database: Database): ReadonlySet<unknown> => {
  const kinds = new Set<unknown>();
  for (const [kind, { attribute }] of parentRulesOf(database))
    if (kind !== undefined && (database.hasCombined || fixedKindsOf(database).has(kind)))
      kinds.add(database.rules[nameOfRule(kind, attribute)]?.[2].reference);
  return kinds;
};

const mayBeOfKind = (record: Uint8Array, kinds: ReadonlySet<unknown>): boolean => {
  const kind = plainRegister(record, KIND);
  return kind === "not-plain" || kind?.value === undefined || kinds.has(readValue(kind.value));
};

/** Returns the records of the live entries among `uuids`. */
const readLive = async (
  database: Database,
  source: RowSource,
  uuids: ReadonlySet<Uuid>,
): Promise<Map<Uuid, Uint8Array>> => {
  const rows = await visibleRows(database, source).getMany([...uuids].map(entryKey));
  const records = new Map<Uuid, Uint8Array>();
  for (const [at, uuid] of [...uuids].entries()) {
    const record = rows[at] && storedEntryOf(rows[at]).record;
    if (record && readEntryKind(record) === "live") records.set(uuid, record);
  }
  return records;
};
