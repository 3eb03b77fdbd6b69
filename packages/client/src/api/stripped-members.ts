import type { Json } from "@concordat/json/portable";
import { type EntryAttribute, isRecord } from "@concordat/replica/portable";
import type { ConvertPart } from "@concordat/replica/portable/internal";
import { decodeValue } from "./decode-value.js";
import type { ValueChange } from "./messages.js";

/**
 * Returns the names of the members that an attribute's validator strips from the objects in a change. Returns
 * `undefined` if the change writes no object.
 *
 * @param convert applies the validator to a register's value, an element of a set, or a value of a map.
 */
export const findStrippedMembers = (
  change: ValueChange,
  { rules: { type } }: EntryAttribute,
  convert: ConvertPart,
): string[] | undefined => {
  const parts = partsOf(change).filter(([json]) => typeof json === "object" && json !== null);
  if (parts.length === 0) return undefined;
  if (type === undefined || typeof type === "string") return [];
  const names = parts.flatMap(([json, key]) => {
    const part = decodeValue(json ?? null);
    return missingMembers(part, convert(type, part, key));
  });
  return [...new Set(names)];
};

const partsOf = (change: ValueChange): (readonly [json: Json | undefined, key?: string])[] => {
  if (change.merge === "register") return [[change.value]];
  if (change.merge === "set") return change.add.map((json) => [json]);
  return change.merge === "map" ? Object.entries(change.set).map(([key, json]) => [json, key]) : [];
};

const missingMembers = (input: unknown, output: unknown): string[] => {
  if (Array.isArray(input) && Array.isArray(output)) {
    // The validator may have sorted or filtered the elements, so a member counts as kept if any element has it.
    const members = Object.fromEntries(output.filter(isRecord).flatMap(Object.entries));
    return input.flatMap((one, at) => missingMembers(one, isRecord(one) ? members : output[at]));
  }
  if (!isRecord(input) || !isRecord(output)) return [];
  return Object.keys(input).flatMap((name) =>
    Object.hasOwn(output, name) ? missingMembers(input[name], output[name]) : name,
  );
};
