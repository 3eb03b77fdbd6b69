import type { Entry } from "../api/entry.js";
import type { EntryKind } from "../api/entry-kinds.js";
import { storedValue } from "../api/given-value.js";
import type { Where } from "../api/query.js";
import { ReplicaError } from "../api/replica-error.js";
import { elementsOf } from "../constraint/indexed-values.js";
import { normalForm } from "../constraint/unicode-spellings.js";
import { actualValue, kindView } from "../view/kind-view.js";
import { metaName } from "./entry-meta.js";
import { matchesWhere } from "./matching.js";
import type { ParsedCondition } from "./parsed-condition.js";
import { parseQuery } from "./parsed-query.js";
import { attributesOfWhere, nestedIn, type ParsedWhere, soughtValues } from "./parsed-where.js";

/** A string in an attribute, or the UUID of an entry. */
export type RuleKey = readonly [name: string, value: string];

export const UUID_KEY = metaName("uuid");

/** Conditions that decide who may access an entry. They depend only on the entry's own attributes and its UUID. */
export interface EntryRule {
  readonly kind: EntryKind;
  readonly where: Where;
  readonly matches: (entry: Entry) => boolean;
  /** The stored names of the attributes that the conditions test. */
  readonly tested: readonly string[];
  /** Returns a string that is equal for equal conditions. */
  readonly describe: () => string;
  /** Returns lists of keys. A matching entry has at least one key of each list. */
  readonly listKeys: () => RuleKey[][];
}

/** @throws ReplicaError `invalid_argument` if the conditions could select more entries than their author meant. */
export const parseEntryRule = (kind: EntryKind, where: Where): EntryRule => {
  const { conditions, tests } = parseQuery({ where }, kind.schema, kind);
  const parsed = { conditions, tests };
  expectDefinite(parsed, false);
  const matches = (entry: Entry): boolean => {
    try {
      return matchesWhere(kindView(entry, kind)?.attributes ?? {}, parsed, entry);
    } catch (error) {
      // A value that cannot be compared grants nothing, and must not stop the sync of other users.
      if (error instanceof ReplicaError && error.code === "invalid_argument") return false;
      throw error;
    }
  };
  const tested = attributesOfWhere(parsed).map((name) => kind.attributes.get(name)?.stored ?? name);
  return { kind, where, matches, tested, describe: () => describe(parsed), listKeys: () => listKeys(parsed) };
};

/** Returns the keys that an entry has under the given names. */
export const ruleKeysOf = (entry: Entry, kind: EntryKind, names: Iterable<string>): RuleKey[] => {
  const { attributes = {} } = kindView(entry, kind) ?? {};
  return [...names].flatMap((name) => {
    const visible = name === UUID_KEY ? entry.uuid : actualValue(attributes, name);
    const values = visible === undefined ? [] : elementsOf(storedValue(visible));
    return values.filter((value) => typeof value === "string").map((value): RuleKey => [name, normalForm(value)]);
  });
};

/** JSON cannot express a bigint or an infinite number, so every primitive is written with its type. */
const describe = (parsed: ParsedWhere): string =>
  JSON.stringify(parsed, (_, value: unknown) =>
    ["string", "number", "bigint"].includes(typeof value) ? `${(typeof value).charAt(0)}${String(value)}` : value,
  );

const expectDefinite = ({ conditions, tests }: ParsedWhere, isInObject: boolean): void => {
  if (conditions.length + tests.length === 0) throw invalid("An empty condition would match every entry.");
  for (const { attribute, contains, startsWith } of conditions)
    if (contains === "" || startsWith === "") throw invalid(`An empty string would match every "${attribute}".`);
  for (const test of tests) {
    if (test.kind === "reference")
      throw invalid(`The condition on "${test.attribute}" tests other entries. Test only the entry's own attributes.`);
    if (test.kind === "meta" && test.field !== "uuid")
      throw invalid(`A rule cannot test "${metaName(test.field)}". Store the time in an attribute.`);
    // The schema does not know the names of members, so a misspelt name would match every entry.
    if (isInObject && (test.kind === "none-of" || (test.kind === "present" && !test.isPresent)))
      throw invalid(
        `A rule cannot use "ne" or "present: false" on the member "${test.attribute}". List the values that grant access.`,
      );
    for (const nested of nestedIn(test)) expectDefinite(nested, isInObject || test.kind === "inside");
  }
};

const listKeys = ({ conditions, tests }: ParsedWhere): RuleKey[][] => [
  ...conditions.flatMap(keysOfCondition),
  ...tests.flatMap((test) => {
    if (test.kind === "meta" && !test.isNegated) return keysOfCondition(test.condition);
    if (test.kind !== "or") return [];
    const branches = test.branches.map((branch) => listKeys(branch)[0]);
    return branches.every((keys) => keys !== undefined) ? [branches.flat()] : [];
  }),
];

const keysOfCondition = (condition: ParsedCondition): RuleKey[][] => {
  const values = soughtValues(condition);
  if (!values?.every((value) => typeof value === "string")) return [];
  return [values.map((value) => [condition.attribute, normalForm(value)])];
};

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_argument", message);
