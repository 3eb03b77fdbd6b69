import type { Json } from "@concordat/json/portable";
import { type EntryAttribute, isRecord } from "@concordat/replica/portable";
import type { ConvertPart } from "@concordat/replica/portable/internal";
import { decodeValue } from "./decode-value.js";
import type { ValueChange } from "./messages.js";

/** A member that a validator strips. */
interface StrippedMember {
  /** The register's value, the element of a set, or the value of a map that has the member. */
  readonly part: unknown;
  readonly path: readonly string[];
  /** The path as a JSON Pointer. */
  readonly pointer: string;
}

/**
 * Returns the members that an attribute's validator strips from the objects in a change. Returns
 * `undefined` if the change writes no object.
 *
 * @param convert applies the validator to a register's value, an element of a set, or a value of a map.
 */
export const findStrippedMembers = (
  change: ValueChange,
  { rules: { type } }: EntryAttribute,
  convert: ConvertPart,
): StrippedMember[] | undefined => {
  const parts = partsOf(change).filter(([json]) => typeof json === "object" && json !== null);
  if (parts.length === 0) return undefined;
  if (type === undefined || typeof type === "string") return [];
  return parts.flatMap(([json, key]) => {
    const part = decodeValue(json ?? null);
    return missingPaths(part, convert(type, part, key)).map((path) => ({
      part,
      path,
      pointer: path.map((name) => `/${name.replaceAll("~", "~0").replaceAll("/", "~1")}`).join(""),
    }));
  });
};

const partsOf = (change: ValueChange): (readonly [json: Json | undefined, key?: string])[] => {
  if (change.merge === "register") return [[change.value]];
  if (change.merge === "set") return change.add.map((json) => [json]);
  return change.merge === "map" ? Object.entries(change.set).map(([key, json]) => [json, key]) : [];
};

const missingPaths = (input: unknown, output: unknown): string[][] => {
  const below = (name: string, kept: unknown): string[][] =>
    missingPaths(Object(input)[name], kept).map((path) => [name, ...path]);
  if (Array.isArray(input) && Array.isArray(output)) {
    // If the validator has sorted or filtered the elements, a member counts as kept if any element has it.
    const members = Object.fromEntries(output.filter(isRecord).flatMap(Object.entries));
    return input.flatMap((one, at) =>
      below(`${at}`, isRecord(one) && !isAlike(one, output[at]) ? members : output[at]),
    );
  }
  if (!isRecord(input) || !isRecord(output)) return [];
  return Object.keys(input).flatMap((name) => (Object.hasOwn(output, name) ? below(name, output[name]) : [[name]]));
};

/** Returns whether `output` is an object that has kept a member of `input`, and has changed no primitive member. */
const isAlike = (input: Readonly<Record<string, unknown>>, output: unknown): boolean => {
  if (!isRecord(output)) return false;
  const shared = Object.keys(input).filter((name) => Object.hasOwn(output, name));
  return shared.length > 0 && shared.every((name) => typeof input[name] === "object" || input[name] === output[name]);
};
