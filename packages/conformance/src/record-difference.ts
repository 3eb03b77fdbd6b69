import { hexToBytes } from "@noble/hashes/utils.js";
import { type DescribedRecord, type Part, type State, serverOf, type VersionText } from "./described-record.js";
import { decoded } from "./message-pack.js";

type Leaf = readonly [path: string, content: string];

/** Describes the first path at which two records differ, or returns `undefined` if they are equal. */
export const findDifference = (found: DescribedRecord | undefined, expected: DescribedRecord): string | undefined => {
  if (found === undefined) return "the entry is missing";
  const [actual, wanted] = [new Map(flattenRecord(found)), new Map(flattenRecord(expected))];
  const path = [...wanted.keys(), ...actual.keys()].find((key) => actual.get(key) !== wanted.get(key));
  if (path === undefined) return undefined;
  return `${path} is ${actual.get(path) ?? "missing"}, but should be ${wanted.get(path) ?? "absent"}`
    .replace(/([0-9a-f]{8})[0-9a-f]{24}(?=[@\]])/g, "$1")
    .replace(/([0-9a-f]{64})[0-9a-f]+/g, "$1…");
};

const flattenRecord = ({ created, conflictOf, deletion, attributes }: DescribedRecord): Leaf[] => [
  ["createdAt", created],
  ["conflictOf", conflictOf ?? "nil"],
  ...flattenVersions("deletion", deletion ?? []),
  ...Object.entries(attributes).flatMap(([name, states]) =>
    Object.entries(states).flatMap(([type, state]) => flattenState(`attributes.${name}.${type}`, type, state)),
  ),
];

const flattenState = (path: string, type: string, state: State): Leaf[] => {
  if (type === "map")
    return Object.entries(state).flatMap(([key, versions]) => flattenVersions(`${path}.${key}`, versions));
  if (type !== "set" && type !== "counter") return flattenVersions(path, state as VersionText[]);
  return (state as Part[]).map(({ change, client, element, present, totals = [] }) => {
    if (client)
      return [`${path}[${JSON.stringify(client.name)}]`, `${client.total} in step ${client.step} at ${change}`];
    return element === undefined
      ? [`${path}[${serverOf(change)}]`, `+${totals[0]} -${totals[1]} at ${change}`]
      : [`${path}[${formatValue(element)}]`, `${present ? "added" : "removed"} at ${change}`];
  });
};

const flattenVersions = (path: string, versions: readonly VersionText[]): Leaf[] =>
  versions.map(({ change, value, context }) => {
    const seen = context.length === 0 ? "" : ` with the context ${[...context].sort().join(", ")}`;
    return [`${path}[${change}]`, `${value === null ? "a removal" : formatValue(value)}${seen}`];
  });

/** Formats strings, booleans and safe integers as JSON, and other values as their encoded bytes. */
const formatValue = (hex: string): string => {
  const value = decoded(hexToBytes(hex));
  const isPlain = typeof value === "string" || typeof value === "boolean" || Number.isSafeInteger(value);
  return isPlain ? JSON.stringify(value) : `0x${hex}`;
};
