import type { Value } from "@concordat/crdt";
import { encodeValue, PlainValues, readValue } from "@concordat/protocol";
import type { Attributes } from "../api/entry.js";
import { type EntryKind, fitsType, KIND } from "../api/entry-kinds.js";
import { masksAnything } from "../constraint/constraints.js";
import type { Constraints } from "../database/constraint-index.js";
import { RECORD_OFFSET } from "../database/rows.js";
import { setOwn } from "../merge-type/visible-value.js";
import { inOneBuffer } from "../read/one-buffer.js";

/**
 * Reads some attributes from the stored row of an entry, with values in their stored form. Returns `"other-kind"` for
 * an entry of another kind, and `undefined` if the whole entry has to be decoded to get the values.
 */
export type RowProjection = (row: Uint8Array) => Attributes | "other-kind" | undefined;

/** Returns a reader for the attributes `names`. It is several times faster than building entries. */
export const rowProjection = (
  constraints: Constraints,
  of: EntryKind | undefined,
  names: readonly string[],
): RowProjection => {
  const wanted = names.map((name) => ({ name, attribute: of?.attributes.get(name) }));
  const stored = [...wanted.map(({ name, attribute }) => attribute?.stored ?? name), ...(of ? [KIND] : [])];
  // Reading through a kind also returns the values that constraints hide from other readers.
  if (stored.some((name) => constraints.merges.has(name)) || (!of && masksAnything(constraints)))
    return () => undefined;
  const found = new PlainValues(stored);
  const columns = stored.map((name) => found.names.indexOf(name));
  const kindIndex = found.names.indexOf(KIND);
  const kindName = encodeValue(of?.name ?? "");
  return (whole) => {
    const row = inOneBuffer(whole);
    if (!found.find(row, RECORD_OFFSET, whole.length)) return undefined;
    if (of) {
      const start = found.values[kindIndex] as number;
      if (start === 0 ? !of.isUnnamed : !startsWith(row, start, kindName)) return "other-kind";
    }
    const attributes: Record<string, Value> = {};
    for (let at = 0; at < wanted.length; at += 1) {
      const { name, attribute } = wanted[at] as (typeof wanted)[number];
      const column = columns[at] as number;
      const start = found.values[column] as number;
      // A plain value is converted to a set when it is read.
      if (start > 0 && attribute?.rules.merge === "set") return undefined;
      const value = start === 0 ? attribute?.default : readValue(whole.subarray(start, found.ends[column]));
      if (value === undefined ? attribute?.absent !== undefined : attribute && !fitsType(value, attribute.rules))
        return undefined;
      if (value !== undefined) setOwn(attributes, name, value);
    }
    return attributes;
  };
};

const startsWith = (row: Uint8Array, start: number, bytes: Uint8Array): boolean => {
  for (let at = 0; at < bytes.length; at += 1) if (row[start + at] !== bytes[at]) return false;
  return true;
};
