import {
  type AttributeState,
  type EntryState,
  type LiveEntry,
  laterChangeId,
  NO_CONTEXT,
  registerOf,
  type ServerUuid,
  type Value,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { columnName, isColumn, isColumnOf } from "../api/column.js";
import { type EntryKinds, fitsType, type KeyPart } from "../api/entry-kinds.js";
import type { AttributeSchema } from "../api/schema.js";
import type { Constraints, DeclaredMerge, DeclaredMerges } from "../database/constraint-index.js";
import { isAlone, visibleState } from "../merge-type/visible-state.js";
import { kindOfEntry, stateFor, visibleValue } from "../merge-type/visible-value.js";
import { encodeKey } from "./composite-key.js";
import { encodeCompound, IRREGULAR } from "./compound-index.js";

/**
 * Returns `state` with a virtual attribute for each column in which it has a value. Index rows can then be derived from
 * columns in the same way as from attributes. Returns `state` itself if it has no columns.
 */
export const withColumns = (state: EntryState, { declared, former, merges }: Constraints): EntryState => {
  const isReached = former?.reached !== undefined && state.uuid <= former.reached;
  return withColumnsOf(state, isReached ? former.next : (former?.kinds ?? declared), merges);
};

/** Adds the columns of a specific set of kinds. During an index change, the old and the new kinds are both in use. */
export const withColumnsOf = (state: EntryState, entryKinds: EntryKinds, merges: DeclaredMerges): EntryState => {
  if (state.kind !== "live") return state;
  const known = KNOWN.get(state);
  if (known && (known.entryKinds === entryKinds || known.widened === state)) return known.widened;
  const columns = columnsOf(state, entryKinds, merges);
  if (columns.length === 0) return state;
  const widened = { ...state, attributes: new Map([...state.attributes, ...columns]) };
  KNOWN.set(state, { entryKinds, widened });
  // Use the result as a cache key too, so that columns are never added twice.
  KNOWN.set(widened, { entryKinds, widened });
  return widened;
};

/**
 * Returns whether two states of an entry have the same index rows. The row that marks an invalid entry is not
 * considered.
 */
export const haveSameRows = (
  before: EntryState | undefined,
  after: EntryState | undefined,
  { ruling }: Pick<Constraints, "ruling">,
): boolean => {
  if (before?.kind !== "live" || after?.kind !== "live") return false;
  const isWithin = ({ attributes }: EntryState, other: EntryState): boolean => {
    for (const [name, state] of attributes)
      if (other.attributes.get(name) !== state && (ruling.has(name) || isColumn(name))) return false;
    return true;
  };
  return isWithin(before, after) && isWithin(after, before);
};

/** Caches the columns of each state, because one write needs them several times. */
const KNOWN = new WeakMap<EntryState, { readonly entryKinds: EntryKinds; readonly widened: LiveEntry }>();

const columnsOf = (state: LiveEntry, entryKinds: EntryKinds, known: DeclaredMerges): [string, AttributeState][] => {
  const columns: [string, AttributeState][] = [];
  for (const { columns: names, key, stored } of entryKinds.every?.attributes.values() ?? []) {
    const value = names.length > 0 && state.attributes.get(stored);
    if (!value) continue;
    for (const column of names) {
      const claim = key && isColumnOf("unique", column) ? keyState(key, state, known) : undefined;
      columns.push([column, claim ?? visibleState(value, known.get(stored))]);
    }
  }
  const kind = kindOfEntry(state.attributes, { entryKinds, merges: known });
  if (kind) columns.push([columnName("member", kind.name), MEMBER]);
  for (const {
    absent,
    columns: names,
    default: instead,
    indexParts,
    key,
    rules,
    stored,
  } of kind?.attributes.values() ?? []) {
    const written = names.length > 0 && state.attributes.get(stored);
    const value = written && inKind(written, rules, known.get(stored));
    for (const column of names) {
      if (indexParts && isColumnOf("compound", column)) {
        columns.push([column, stateOfBytes(compoundOf(indexParts, state, known))]);
        continue;
      }
      // A placeholder for a missing value is indexed, but is not treated as a unique value or as a reference.
      const takesAbsent = instead !== undefined || isColumnOf("index", column) || isColumnOf("ordered", column);
      if (value) columns.push([column, key && isColumnOf("unique", column) ? keyState(key, state, known) : value]);
      else if (absent !== undefined && takesAbsent) columns.push([column, stateOfValue(absent)]);
    }
  }
  return columns;
};

/**
 * Returns a register that holds the entry's composite key, timestamped with the latest change to any part of the key.
 * The state is empty if the attribute that declares the key has no value, because such an entry claims no key.
 */
const keyState = (key: readonly KeyPart[], entry: LiveEntry, known: DeclaredMerges): AttributeState => {
  const { changeId, values } = valuesOfParts(key, entry, known);
  if (values[0] === undefined) return {};
  const value = encodeKey(key.map(({ absent }, at) => values[at] ?? absent));
  return { register: registerOf([{ changeId, context: NO_CONTEXT, value }]) };
};

/** Returns the part of the entry's compound index row that lies between the index name and the UUID. */
const compoundOf = (parts: readonly KeyPart[], entry: LiveEntry, known: DeclaredMerges): Uint8Array => {
  const { values } = valuesOfParts(parts, entry, known);
  const actual = parts.map((part, at) => (values[at] === undefined ? part.default : values[at]));
  // A placeholder sorts like a value but matches no condition. A compound index row cannot represent that behavior.
  const hasPlaceholder = parts.some(({ absent }, at) => actual[at] === undefined && absent !== undefined);
  return hasPlaceholder ? IRREGULAR : encodeCompound(actual);
};

/** Returns the written values of several attributes, and the latest change to any of them. */
const valuesOfParts = (key: readonly KeyPart[], entry: LiveEntry, known: DeclaredMerges) => {
  let changeId = entry.createdAt;
  const values = key.map(({ rules, stored }) => {
    const written = entry.attributes.get(stored);
    const visible = written && inKind(written, rules, known.get(stored));
    if (visible?.register) changeId = laterChangeId(changeId, visible.register.changeId);
    return visible && visibleValue(visible, known.get(stored));
  });
  return { changeId, values };
};

const inKind = (stored: AttributeState, rules: AttributeSchema, merge: DeclaredMerge): AttributeState | undefined => {
  const value = isAlone(stored, merge) ? visibleValue(stored, merge) : undefined;
  return value !== undefined && fitsType(value, rules) ? stored : stateFor(stored, rules);
};

const stateOfValue = (value: Value): AttributeState => stateOfBytes(encodeValue(value));

const stateOfBytes = (value: Uint8Array): AttributeState => {
  const changeId = { ts: 0, server: "00000000-0000-0000-0000-000000000000" as ServerUuid };
  return { register: registerOf([{ changeId, context: NO_CONTEXT, value }]) };
};

const MEMBER = stateOfValue(true);
