import { type EntryState, elementBytes, elementKey, purgeableSince, type Uuid, uuidToBytes } from "@concordat/crdt";
import { readValue } from "@concordat/protocol";
import type { Operation, Row, Store } from "@concordat/storage";
import {
  encodedName,
  entriesOfRow,
  fitsRow,
  indexedBytes,
  indexKeyOf,
  isMany,
  rowsOfValue,
} from "../constraint/indexed-values.js";
import { orderedValue } from "../constraint/ordered-value.js";
import { referencesOf, targetsOf, uniqueValuesOf, valueKeyBytes } from "../constraint/ruled-values.js";
import { holdersRow } from "../constraint/unique-index.js";
import { violationsOf } from "../constraint/violations.js";
import { haveSameRows, withColumns } from "../constraint/with-columns.js";
import type { DeclaredMerges, RowRules } from "../database/constraint-index.js";
import {
  conflictKey,
  invalidKey,
  memberKey,
  membersOf,
  NOTHING,
  orderedKey,
  purgeKey,
  referenceKey,
  SPACES,
  uniqueKey,
  uuidAtEnd,
} from "../database/key-space.js";
import { uuidsIn } from "../database/rows.js";
import { firstPageOf, removalsOfRows } from "../database/snapshot-reads.js";
import { hasConflicts } from "./visible-conflicts.js";

/** Returns the rows from `ruledRowsOf`, plus a marker row if the entry is invalid. */
const rowsOf = (state: EntryState | undefined, index: RowRules, other?: EntryState): Row[] => {
  if (state?.kind !== "live" || index.constraints.named.size === 0) return [];
  return [...ruledRowsOf(state, index, other), ...checkedRowsOf(state, index)];
};

/**
 * Returns the index and reference rows of one entry. Unique values are handled by `uniqueValuesOf`. Several entries can
 * share an index row, so each returned row holds only this entry's contribution.
 *
 * @param other another state of the same entry. Index rows of attributes that are identical in both states are skipped.
 */
const ruledRowsOf = (stored: EntryState, { constraints, createHash }: RowRules, other?: EntryState): Row[] => {
  if (stored.kind !== "live" || constraints.named.size === 0) return [];
  const { attributes, uuid } = withColumns(stored, constraints);
  const others = other?.kind === "live" ? withColumns(other, constraints).attributes : undefined;
  const isOther = (name: string): boolean => attributes.has(name) && attributes.get(name) !== others?.get(name);
  const valuesOf = (name: string) => indexedBytes(attributes.get(name), constraints.merges.get(name));
  const own = uuidToBytes(uuid);
  const rows: Row[] = [];
  for (const name of constraints.indexed.filter(isOther))
    for (const value of valuesOf(name)) rows.push({ key: indexKeyOf(name, value, createHash), value: own });
  for (const name of constraints.ordered.filter(isOther))
    for (const value of eachOnce(valuesOf(name).map((one) => orderedValue(readValue(one)))))
      rows.push({ key: orderedKey(encodedName(name), value, own), value: NOTHING });
  for (const name of constraints.compound.filter(isOther)) {
    const values = attributes.get(name)?.register?.value as Uint8Array;
    rows.push({ key: orderedKey(encodedName(name), values, own), value: NOTHING });
  }
  // An entry has one row per target, no matter how many of its attributes refer to that target.
  for (const target of targetsOf(referencesOf(stored, constraints)))
    rows.push({ key: referenceKey(target, uuid), value: NOTHING });
  return rows;
};

const eachOnce = (values: readonly Uint8Array[]): readonly Uint8Array[] =>
  values.length < 2 ? values : [...new Set(values.map(elementKey))].map(elementBytes);

/** Returns all rows that the schema derives from an entry, including the rows for its unique values. */
export const allRowsOf = (state: EntryState, index: RowRules): Row[] => [
  ...rowsOf(state, index),
  ...[...uniqueValuesOf(state, index)].map(([key, claim]) => ({
    key: uniqueKey(valueKeyBytes(key)),
    value: holdersRow(new Map([[state.uuid, claim]])),
  })),
];

/** Returns the row that marks an entry as invalid, if it violates the schema. */
export const checkedRowsOf = (state: EntryState, { constraints }: RowRules): Row[] =>
  violationsOf(state, constraints).length > 0 ? [{ key: invalidKey(state.uuid), value: NOTHING }] : [];

/** If an entry has a conflict, returns the row that marks it as conflicted. */
export const conflictRowsOf = (state: EntryState, merges: DeclaredMerges): Row[] =>
  hasConflicts(state, merges) ? [{ key: conflictKey(state.uuid), value: NOTHING }] : [];

/** Returns the operations that update an entry's purge row, which the purge uses to find the entry's tombstones. */
export const purgeOperations = (uuid: Uuid, before?: EntryState, after?: EntryState): Operation[] => {
  const wasDue = before && purgeableSince(before);
  const isDue = after && purgeableSince(after);
  if (wasDue === isDue) return [];
  const operations: Operation[] = [];
  if (wasDue !== undefined) operations.push({ key: purgeKey(wasDue, uuid), value: undefined });
  if (isDue !== undefined) operations.push({ key: purgeKey(isDue, uuid), value: NOTHING });
  return operations;
};

export const conflictOperation = (uuid: Uuid, hasConflict: boolean): Operation => ({
  key: conflictKey(uuid),
  value: hasConflict ? NOTHING : undefined,
});

/** An index row that is changed by one or more entries in a commit. */
interface SharedRow {
  readonly key: Uint8Array;
  /** For each entry, whether it gains the value (true) or loses it (false). */
  readonly shows: Map<Uuid, boolean>;
}

/** Collects the changes to derived rows for the entries in one commit. */
export class RowChanges {
  readonly #shared = new Map<string, SharedRow>();
  readonly #operations: Operation[] = [];
  /** The entries that were created or deleted. Other entries may refer to them. */
  readonly targets: Uuid[] = [];

  constructor(private readonly index: RowRules) {}

  /** Records a new, valid entry that no stored entry can refer to. */
  create(after: EntryState): void {
    for (const { key } of ruledRowsOf(after, this.index)) this.#change(key, after.uuid, true);
  }

  /** Records that an entry changes from `before` to `after`. It must be called at most once per UUID. */
  replace(uuid: Uuid, before: EntryState | undefined, after: EntryState | undefined): void {
    if ((before?.kind === "live") !== (after?.kind === "live")) this.targets.push(uuid);
    if (this.#areRowsSame(before, after)) return;
    const [had, has] = [rowsOf(before, this.index, after), rowsOf(after, this.index, before)];
    for (const { key } of without(had, has)) this.#change(key, uuid, false);
    for (const { key } of without(has, had)) this.#change(key, uuid, true);
  }

  #change(key: Uint8Array, uuid: Uuid, isThere: boolean): void {
    if (key[0] !== SPACES.index.byte) {
      this.#operations.push({ key, value: isThere ? NOTHING : undefined });
      return;
    }
    const name = elementKey(key);
    const row = this.#shared.get(name) ?? { key, shows: new Map() };
    this.#shared.set(name, row);
    row.shows.set(uuid, isThere);
  }

  #areRowsSame(before: EntryState | undefined, after: EntryState | undefined): boolean {
    const { constraints } = this.index;
    if (!haveSameRows(before, after, constraints)) return false;
    return violationsOf(before, constraints, after).length + violationsOf(after, constraints, before).length === 0;
  }

  /** Returns the operations for the commit. The caller must hold the write lock until it has committed them. */
  async operations(store: Store): Promise<readonly Operation[]> {
    const changes = [...this.#shared.values()];
    if (changes.length === 0) return this.#operations;
    const rows = await store.getMany(changes.map(({ key }) => key));
    for (const [at, change] of changes.entries()) {
      const row = rows[at] ?? NOTHING;
      const changed = isMany(row) ? await amongMany(store, change, entriesOfRow(row)) : amongFew(change, uuidsIn(row));
      for (const operation of changed) this.#operations.push(operation);
    }
    return this.#operations;
  }
}

/** Returns the `rows` whose keys are not in `others`. */
const without = (rows: readonly Row[], others: readonly Row[]): readonly Row[] => {
  if (rows.length === 0 || others.length === 0) return rows;
  const names = new Set(others.map(({ key }) => elementKey(key)));
  return rows.filter(({ key }) => !names.has(elementKey(key)));
};

const amongFew = ({ key, shows }: SharedRow, uuids: readonly Uuid[]): Operation[] => {
  const showing = [...new Set([...uuids, ...shows.keys()])].filter((uuid) => shows.get(uuid) ?? true);
  return rowsOfValue(key, showing.sort().map(uuidToBytes));
};

/**
 * Updates the index for a value that is so common that each entry with that value has its own index row. After
 * removals, the remaining entries may fit into one row again.
 */
const amongMany = async (store: Store, change: SharedRow, before: number): Promise<Operation[]> => {
  const { key, shows } = change;
  const [added, gone]: [Uint8Array[], Uint8Array[]] = [[], []];
  for (const [uuid, isVisible] of shows) (isVisible ? added : gone).push(uuidToBytes(uuid));
  if (!fitsRow(before - gone.length + added.length)) {
    const removals = gone.map((uuid) => ({ key: memberKey(key, uuid), value: undefined }));
    return [...removals, ...rowsOfValue(key, added, before - gone.length)];
  }
  const { rows } = await firstPageOf(store, membersOf(key), before + 1);
  const stored = rows.map((row) => uuidAtEnd(row.key));
  return [...removalsOfRows(rows), ...amongFew(change, stored)];
};
