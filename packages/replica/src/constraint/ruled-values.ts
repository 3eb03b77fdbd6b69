import {
  type ChangeId,
  type EntryState,
  elementBytes,
  elementKey,
  parseUuid,
  type UniqueClaim,
  type Uuid,
  visibleKind,
} from "@concordat/crdt";
import { joinedBytes, readEntryKind, readValue } from "@concordat/protocol";
import { isColumn } from "../api/column.js";
import type { CreateHash } from "../api/ports.js";
import { type RowSource, visibleRows } from "../database/combined-rows.js";
import type { Constraints, DeclaredMerges, RowRules } from "../database/constraint-index.js";
import type { Database } from "../database/database.js";
import { entryKey } from "../database/key-space.js";
import { storedEntryOf } from "../database/rows.js";
import { visibleState } from "../merge-type/visible-state.js";
import { hexadecimal, hexadecimalBytes } from "../runtime/hexadecimal.js";
import { remembered } from "../runtime/remembered.js";
import { sha256Of } from "../runtime/sha256-of.js";
import { withColumns } from "./with-columns.js";

/** One visible value of an entry: an element of a set, or the value of a register. */
export interface VisibleValue {
  readonly attribute: string;
  readonly bytes: Uint8Array;
  readonly changeId: ChangeId;
}

/** A hash that identifies one value of one attribute. */
export type ValueKey = string & { readonly claim: true };

export const CLAIM_KEY_BYTES = 20;

export const visibleValues = (state: EntryState, names: readonly string[], merges: DeclaredMerges): VisibleValue[] => {
  const values: VisibleValue[] = [];
  for (const attribute of names) {
    const stored = state.attributes.get(attribute);
    if (stored === undefined) continue;
    const visible = visibleState(stored, merges.get(attribute));
    const kind = visibleKind(visible);
    if (kind === "register" && visible.register?.value) {
      values.push({ attribute, bytes: visible.register.value, changeId: visible.register.changeId });
    }
    if (kind !== "set") continue;
    for (const [key, { changeId, present }] of visible.set?.elements ?? []) {
      if (present) values.push({ attribute, bytes: elementBytes(key), changeId });
    }
  }
  return values;
};

/** Hashes an attribute's value. The key is a truncated SHA-256 of the name's length, the name and the encoded value. */
export const valueKeyOf = (value: Omit<VisibleValue, "changeId">, createHash: CreateHash): ValueKey => {
  const bytes = hashed(value);
  const text = createHash.hexadecimalOf?.(bytes) ?? hexadecimal(sha256Of(createHash, bytes));
  return text.slice(0, 2 * CLAIM_KEY_BYTES) as ValueKey;
};

/**
 * Returns a Latin-1 string that starts with the bytes of `valueKeyOf`. This form is faster when hashing many values.
 */
export const valueTextOf = (value: Omit<VisibleValue, "changeId">, createHash: CreateHash): string =>
  createHash.latin1Of?.(hashed(value)) ?? elementKey(valueKeyBytes(valueKeyOf(value, createHash)));

const hashed = ({ attribute, bytes }: Omit<VisibleValue, "changeId">): Uint8Array =>
  joinedBytes([prefixOf(attribute), bytes]);

const prefixOf = remembered((attribute) => {
  const name = new TextEncoder().encode(attribute);
  return joinedBytes([Uint8Array.of(name.length >> 8, name.length), name]);
});

/** Returns the unique values of `state`. If `names` is given, only those attributes or columns are considered. */
export const uniqueValuesOf = (
  state: EntryState | undefined,
  { constraints, createHash }: RowRules,
  names = constraints.claimed,
): Map<ValueKey, UniqueClaim & VisibleValue> => {
  const claims = new Map<ValueKey, UniqueClaim & VisibleValue>();
  for (const value of ruledValues(state, constraints, names))
    claims.set(valueKeyOf(value, createHash), { uuid: (state as EntryState).uuid, ...value });
  return claims;
};

/** Returns the values of a live entry in the given attributes or columns. */
const ruledValues = (
  state: EntryState | undefined,
  constraints: Constraints,
  names: readonly string[],
): VisibleValue[] => {
  if (state?.kind !== "live" || names.length === 0) return [];
  return visibleValues(names.some(isColumn) ? withColumns(state, constraints) : state, names, constraints.merges);
};

export const valueKeyBytes: (key: ValueKey) => Uint8Array = hexadecimalBytes;

export const valueKeyOfBytes = (bytes: Uint8Array): ValueKey =>
  hexadecimal(bytes.subarray(0, CLAIM_KEY_BYTES)) as ValueKey;

/** One value of a reference attribute. `target` is `undefined` if the value is not a UUID. */
export interface Reference extends VisibleValue {
  readonly target: Uuid | undefined;
}

/** Returns the references in `state`. If `names` is given, only those attributes or columns are considered. */
export const referencesOf = (
  state: EntryState | undefined,
  constraints: Constraints,
  names = constraints.referring,
): Reference[] =>
  ruledValues(state, constraints, names).map((value) => {
    const decoded = readValue(value.bytes);
    return { ...value, target: typeof decoded === "string" ? parseUuid(decoded) : undefined };
  });

export const targetsOf = (references: readonly Reference[]): Set<Uuid> =>
  new Set(references.map(({ target }) => target).filter((target) => target !== undefined));

/**
 * Checks in a single read which of `uuids` belong to live entries, and returns those UUIDs. A site assumes that every
 * target exists, because the target may be outside the areas that it replicates.
 */
export const readTargets = async (
  database: Database,
  source: RowSource,
  uuids: ReadonlySet<Uuid>,
): Promise<ReadonlySet<Uuid>> => {
  const all = [...uuids];
  if (all.length === 0 || database.site) return uuids;
  const rows = await visibleRows(database, source).getMany(all.map(entryKey));
  const kinds = rows.map((row) => row && readEntryKind(storedEntryOf(row).record));
  return new Set(all.filter((_, at) => kinds[at] === "live"));
};
