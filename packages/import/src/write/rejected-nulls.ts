import { isJsonObject, type Json, type JsonObject, valueFromJson } from "@concordat/json";
import type { AttributeSchema } from "@concordat/replica";
import { problemsInKind } from "@concordat/replica/portable";

type Path = readonly string[];

/**
 * Removes the null properties of a value that its declaration rejects, because other systems write null for a missing
 * value. A null that the declaration accepts is kept. A null key of a map is kept only if the map's type or
 * validator accepts null.
 */
export const withoutRejectedNulls = (json: Json, rules: AttributeSchema | undefined): Json => {
  const paths = rules && typeof json === "object" ? nullsIn(json) : [];
  if (!rules || paths.length === 0) return json;
  const dropsKeys = rules.merge === "map" && !acceptsNullKey(rules);
  const isKey = (path: Path): boolean => dropsKeys && path.filter((name) => name !== "$object").length === 1;
  let kept = paths.filter(isKey).reduce(without, json);
  let problems = problemsOf(kept, rules);
  for (const path of paths) {
    if (problems.length === 0) break;
    const shorter = without(kept, path);
    const left = problemsOf(shorter, rules);
    // Some validators report only their first issue, so another issue also counts as progress.
    if (left.length <= problems.length && `${left}` !== `${problems}`) [kept, problems] = [shorter, left];
  }
  // A validator may give the same message for all issues.
  const bare = problems.length > 0 ? paths.reduce(without, json) : kept;
  return problemsOf(bare, rules).length === 0 ? bare : kept;
};

const acceptsNullKey = (rules: AttributeSchema): boolean =>
  (rules.type ?? rules.validate) !== undefined && problemsOf({ key: { $object: null } }, rules).length === 0;

/** Lists the null properties. A null in an array is no property, and removing it would shift the later elements. */
const nullsIn = (json: Json): Path[] =>
  Object.entries(typeof json === "object" ? (json ?? {}) : {}).flatMap(([name, member]) => {
    if (isJsonObject(member) && member.$object === null) return Array.isArray(json) ? [] : [[name]];
    return nullsIn(member).map((path) => [name, ...path]);
  });

const without = (json: Json, [name = "", ...rest]: Path): Json => {
  if (Array.isArray(json)) return json.map((element, at) => (`${at}` === name ? without(element, rest) : element));
  const members = Object.entries(json as JsonObject).filter(([key]) => key !== name || rest.length > 0);
  return Object.fromEntries(members.map(([key, member]) => [key, key === name ? without(member, rest) : member]));
};

const problemsOf = (json: Json, rules: AttributeSchema): readonly string[] => {
  try {
    return problemsInKind(valueFromJson(json, ""), { rules, default: undefined });
  } catch {
    // The write reports a value that cannot be read.
    return [];
  }
};
