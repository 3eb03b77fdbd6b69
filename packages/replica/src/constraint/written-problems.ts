import type { Value } from "@concordat/crdt";
import { type EntryAttribute, fitsType } from "../api/entry-kinds.js";
import { withDates } from "../api/given-value.js";
import { differenceOf } from "../api/parsed-change.js";
import { isSameGiven } from "../api/same-given.js";
import { type Issue, locatedIssuesOf, type StandardSchema } from "../api/standard-schema.js";
import { idOf, memberOf } from "../api/value-parts.js";
import { isValueType } from "../api/value-type.js";
import { problemsInKind } from "./violations.js";

/**
 * Returns the problems that a write is responsible for in an attribute. A newer version of the application may have
 * stored an element, a key or a member that this version rejects, and that part must not prevent edits of the other
 * parts. A problem is therefore excused if its value exists and is unchanged, even at another position of an array.
 */
export const writtenProblems = (
  before: Value | undefined,
  after: Value | undefined,
  attribute: Pick<EntryAttribute, "default" | "rules">,
): readonly string[] => {
  const problems = problemsInKind(after, attribute);
  if (problems.length === 0 || before === undefined || typeof after !== "object") return problems;
  if (!fitsType(after, attribute.rules)) return problems;
  if (isSameGiven(before, after)) return [];
  // The rule `validate` applies to a whole set or map, and the type applies to each part.
  const { validate, ...rules } = attribute.rules;
  const { merge, type } = rules;
  const given = (value: Value): unknown => (type === "date" ? withDates(value) : value);
  const ofWhole = validate ? unexcusedIssues(validate, given(before), given(after)) : [];
  if (merge !== "set" && merge !== "map")
    return type === undefined || isValueType(type) ? ofWhole : [...unexcusedIssues(type, before, after), ...ofWhole];
  const { add, set } = (differenceOf(before, after, merge) ?? {}) as { readonly add?: Value; readonly set?: Value };
  return [...problemsInKind(add ?? set ?? after, { rules, default: undefined }), ...ofWhole];
};

/** Each stored problem excuses one problem, so that an invalid value cannot be copied to a further element. */
const unexcusedIssues = (validator: StandardSchema, before: unknown, after: unknown): string[] => {
  const excuses = new Map<string | undefined, number>();
  for (const issue of locatedIssuesOf(validator, before)) {
    const key = keyOfIssue(issue, before);
    if (key !== undefined) excuses.set(key, (excuses.get(key) ?? 0) + 1);
  }
  return locatedIssuesOf(validator, after).flatMap((issue) => {
    const key = keyOfIssue(issue, after);
    const count = excuses.get(key) ?? 0;
    if (count === 0) return [issue.text];
    excuses.set(key, count - 1);
    return [];
  });
};

/** Identifies an issue by its message and its offending parts. Returns `undefined` if one of those parts is missing. */
const keyOfIssue = ({ paths, text }: Issue, value: unknown): string | undefined => {
  const ids = paths.map((path) => idAt(value, path));
  // A message can contain positions in arrays, which an edit may have changed.
  return ids.includes(undefined) ? undefined : JSON.stringify([text.replace(/\d+/g, ""), ids]);
};

const idAt = (value: unknown, names: readonly string[]): string | undefined => {
  const path: (string | null)[] = [];
  let part = value;
  for (const name of names) {
    path.push(Array.isArray(part) ? null : name);
    part = Array.isArray(part) ? part[Number(name)] : memberOf(part, name);
  }
  return part === undefined ? undefined : idOf(path, part);
};
