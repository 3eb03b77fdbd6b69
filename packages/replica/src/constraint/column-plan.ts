import {
  type AttributeState,
  type ChangeId,
  laterChangeId,
  type ServerUuid,
  type Value,
  writtenRegister,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { type ColumnUse, columnName, isColumnOf } from "../api/column.js";
import { type EntryAttribute, type EntryKind, type EntryKinds, fitsType, type KeyPart } from "../api/entry-kinds.js";
import type { Constraints, DeclaredMerges } from "../database/constraint-index.js";
import { isAlone, visibleState } from "../merge-type/visible-state.js";
import { kindOfEntry, stateFor, visibleValue } from "../merge-type/visible-value.js";
import { cachedByPair } from "../runtime/cached-by-pair.js";
import type { CheckedEntry } from "./checked-entry.js";
import { encodeKey } from "./composite-key.js";
import { encodeCompound, IRREGULAR } from "./compound-index.js";
import { hasFittingValue, typeCheckOf } from "./plain-value.js";

/** Returns an entry's values in one column or attribute, as a state with a single merge type. */
type ReadState = (entry: CheckedEntry, merges: DeclaredMerges) => AttributeState | undefined;

/** One set of index rows. */
export interface Column {
  readonly name: string;
  /** The stored attributes on which an entry's values in the column depend. */
  readonly inputs: readonly string[];
  readonly read: ReadState;
}

/** The columns in which the entries of one kind have values. `index` includes the column of the kind's members. */
export type ColumnPlan = Readonly<Record<AttributeUse, readonly Column[]>>;

type AttributeUse = Exclude<ColumnUse, "member">;

/** Returns the columns of an entry. During an index change, they depend on whether the change has reached the entry. */
export const columnPlanOf = (
  { attributes, uuid }: CheckedEntry,
  { declared, former, merges }: Constraints,
): ColumnPlan => {
  const isReached = former?.reached !== undefined && uuid <= former.reached;
  const entryKinds = isReached ? former.next : (former?.kinds ?? declared);
  return planColumns(entryKinds, kindOfEntry(attributes, { entryKinds, merges }));
};

/**
 * Returns whether two states of an entry have the same index rows. The row that marks an invalid entry is not
 * considered.
 */
export const haveSameRows = (
  before: CheckedEntry | undefined,
  after: CheckedEntry | undefined,
  { ruling }: Pick<Constraints, "ruling">,
): boolean => {
  if (before?.kind !== "live" || after?.kind !== "live") return false;
  return !changedNames(before, after).some((name) => ruling.has(name));
};

/** Returns the attributes whose states are not identical in two states of an entry. */
export const changedNames = ({ attributes: had }: CheckedEntry, { attributes: has }: CheckedEntry): string[] => {
  const names: string[] = [];
  let kept = 0;
  for (const name of has.keys()) {
    const before = had.get(name);
    if (before) kept += 1;
    if (before !== has.get(name)) names.push(name);
  }
  if (kept < had.size) for (const name of had.keys()) if (!has.has(name)) names.push(name);
  return names;
};

/** Returns the columns of the entries of one kind. */
export const planColumns = /* @__PURE__ */ cachedByPair(
  ({ every }: EntryKinds, kind: EntryKind | undefined): ColumnPlan => {
    const columnsOf = (use: AttributeUse): Column[] =>
      [kind, every].flatMap((owner) =>
        [...(owner?.attributes.values() ?? [])].flatMap((attribute) => {
          const name = attribute.columns.find((column) => isColumnOf(use, column));
          return name === undefined ? [] : planColumn(name, use, attribute, owner === kind);
        }),
      );
    const member = stateOfBytes(encodeValue(true).slice());
    const members = kind ? [{ name: columnName("member", kind.name), inputs: [], read: () => member }] : [];
    return {
      index: [...members, ...columnsOf("index")],
      ordered: columnsOf("ordered"),
      compound: columnsOf("compound"),
      unique: columnsOf("unique"),
      reference: columnsOf("reference"),
    };
  },
);

/** @param isOfKind false for a rule that applies to all entries. Its column also lists values of the wrong type. */
const planColumn = (name: string, use: AttributeUse, attribute: EntryAttribute, isOfKind: boolean): Column => {
  const { absent, indexParts, key, stored } = attribute;
  const parts = use === "compound" ? indexParts : use === "unique" ? key : undefined;
  const inputs = (parts ?? [attribute]).map((part) => part.stored);
  if (parts) return { name, inputs, read: use === "compound" ? compoundReader(parts) : keyReader(parts) };
  const read = isOfKind ? fittingReader(attribute) : visibleReader(stored);
  // A placeholder for a missing value is indexed, but is not treated as a unique value or as a reference.
  const takesAbsent = attribute.default !== undefined || use === "index" || use === "ordered";
  if (absent === undefined || !takesAbsent) return { name, inputs, read };
  return { name, inputs, read: (entry, merges) => read(entry, merges) ?? stateOfBytes(encodeValue(absent)) };
};

const visibleReader =
  (stored: string): ReadState =>
  ({ attributes }, merges) => {
    const state = attributes.get(stored);
    return state && visibleState(state, merges.get(stored));
  };

/** Reads the values of an attribute that match its rules. */
const fittingReader = ({ rules, stored }: KeyPart): ReadState => {
  const check = typeCheckOf(rules);
  return ({ attributes }, merges) => {
    const state = attributes.get(stored);
    if (state === undefined) return undefined;
    const merge = merges.get(stored);
    if (merge === undefined && hasFittingValue(state, check)) return state.named ? { register: state.register } : state;
    const value = isAlone(state, merge) ? visibleValue(state, merge) : undefined;
    return value !== undefined && fitsType(value, rules) ? state : stateFor(state, rules);
  };
};

/**
 * Reads a register that holds the entry's composite key, timestamped with the latest change to any part of the key.
 * An entry claims no key if the attribute that declares the key has no value.
 */
const keyReader = (parts: readonly KeyPart[]): ReadState =>
  partsReader(parts, (values, changeId) =>
    values[0] === undefined
      ? undefined
      : stateOfBytes(encodeKey(parts.map(({ absent }, at) => values[at] ?? absent)), changeId),
  );

/** Reads a register that holds the part of the entry's compound index row between the index name and the UUID. */
const compoundReader = (parts: readonly KeyPart[]): ReadState =>
  partsReader(parts, (values) => {
    const actual = parts.map((part, at) => (values[at] === undefined ? part.default : values[at]));
    // A placeholder sorts like a value but matches no condition. A compound index row cannot represent that behavior.
    const hasPlaceholder = parts.some(({ absent }, at) => actual[at] === undefined && absent !== undefined);
    return stateOfBytes(hasPlaceholder ? IRREGULAR : encodeCompound(actual));
  });

/** Passes the written values of several attributes to `combine`, with the latest change to any of them. */
const partsReader = (
  parts: readonly KeyPart[],
  combine: (values: readonly (Value | undefined)[], changeId: ChangeId) => AttributeState | undefined,
): ReadState => {
  const readers = parts.map((part) => ({ stored: part.stored, read: fittingReader(part) }));
  return (entry, merges) => {
    let changeId = entry.createdAt;
    const values = readers.map(({ stored, read }) => {
      const visible = read(entry, merges);
      if (visible?.register) changeId = laterChangeId(changeId, visible.register.changeId);
      return visible && visibleValue(visible, merges.get(stored));
    });
    return combine(values, changeId);
  };
};

const NO_CHANGE: ChangeId = { ts: 0, server: "00000000-0000-0000-0000-000000000000" as ServerUuid };

const stateOfBytes = (value: Uint8Array, changeId = NO_CHANGE): AttributeState => ({
  register: writtenRegister(undefined, changeId, value),
});
