import type { Value } from "@concordat/crdt";
import { expectMembers, ofAttribute } from "../api/arguments.js";
import type { AttributeEdits, Entry } from "../api/entry.js";
import type { EntryAttribute, EntryKind } from "../api/entry-kinds.js";
import { isRecord } from "../api/is-record.js";
import { isDefinedKind } from "../api/merge-kind.js";
import { ReplicaError } from "../api/replica-error.js";
import { keyOfGiven } from "../api/same-given.js";
import { storedWhole, untransformed } from "../api/stored-change.js";
import { unknownAttribute } from "../query/parsed-query.js";
import { COMPARISONS } from "../query/parsed-where.js";
import { acceptedOf } from "../view/kind-view.js";

const EMPTY: Readonly<Record<string, Value>> = { set: [], map: {}, counter: 0 };

/**
 * Checks the condition of an `expect` call, for the library, the client and the sync route.
 *
 * @param values the values as a read returns them, by declared name.
 * @throws ReplicaError `version_mismatch` or `invalid_change`.
 */
export const expectValues = (entry: Entry, kind: EntryKind, values: AttributeEdits): void => {
  expectMembers(values, "values");
  for (const [name, expected] of Object.entries(values)) {
    const attribute = kind.attributes.get(name);
    if (attribute === undefined) throw unknownAttribute(kind, name, "invalid_change");
    if (attribute.rules.type === "file" || isDefinedKind(attribute.rules.merge))
      throw new ReplicaError(
        "invalid_change",
        `expect cannot compare "${name}", because it is a file or has a custom merge type. Use another attribute.`,
      );
    if (ofAttribute(name, () => keyOf(acceptedOf(entry, attribute), attribute) === keyOf(expected, attribute)))
      continue;
    throw new ReplicaError(
      "version_mismatch",
      `Attribute "${name}" of entry ${entry.uuid} does not have the expected value. ${remedyForMismatch(expected)}`,
      { entry: entry.uuid, attribute: name },
    );
  }
};

const remedyForMismatch = (expected: unknown): string => {
  const operator = isRecord(expected) ? COMPARISONS.find((name) => Object.hasOwn(expected, name)) : undefined;
  if (operator === undefined) return "Read the entry again.";
  return `expect tests for equality, and does not support the operator "${operator}". Pass the value that you have read.`;
};

/** Implements `expect` outside a transaction, where a condition would protect no write. */
export const expectAlone = (): Promise<never> =>
  Promise.reject(
    new ReplicaError(
      "invalid_argument",
      "expect has no effect outside a transaction. Call it in transact(), together with the writes that depend on it.",
    ),
  );

/** Returns a string that is equal for two values if a read cannot tell them apart. */
const keyOf = (given: AttributeEdits[string], { absent, rules }: EntryAttribute): string => {
  const instead = absent === undefined ? EMPTY[rules.merge as string] : absent;
  // Validators do not run, because a value that a read has returned is already transformed.
  const value = given === undefined ? instead : storedWhole(given, rules, untransformed);
  if (value === undefined) return "";
  const parts = rules.merge === "set" && Array.isArray(value) ? value : [value];
  return JSON.stringify([...new Set(parts.map(keyOfGiven))].sort());
};
