import { sameBytes, type Uuid, type Value } from "@concordat/crdt";
import { type JsonObject, mapMembers, Problem, pointerTo, valueFromJson, valueToJson } from "@concordat/json";
import { encodeValue } from "@concordat/protocol";
import type { Transaction } from "@concordat/replica";
import { entryToWrite } from "@concordat/replica/internal";

/** The values that an entry must have for a write to apply. `undefined` means that the attribute must be absent. */
export type ExpectedValues = Readonly<Record<string, Value | undefined>>;

/** Parses `ifValues`, in which `null` stands for no value. */
export const expectedFromJson = (json: JsonObject, pointer: string): ExpectedValues =>
  mapMembers(json, (value, name) => (value === null ? undefined : valueFromJson(value, pointerTo(pointer, name))));

/**
 * Checks an operation's `ifValues` precondition. The check passes if the entry is missing, because the operation itself
 * reports that error.
 *
 * @throws Problem `precondition_failed`, with the first attribute that has a different value
 * @throws Problem `invalid_body`, if a name is a path into one of the entry's attributes
 */
export const expectValues = async (transaction: Transaction, uuid: Uuid, expected: ExpectedValues): Promise<void> => {
  const attributes = (await entryToWrite(transaction, uuid))?.attributes;
  if (attributes === undefined) return;
  for (const [attribute, value] of Object.entries(expected)) {
    expectNoPath(attributes, attribute);
    if (isSame(Object.hasOwn(attributes, attribute) ? attributes[attribute] : undefined, value)) continue;
    throw new Problem(
      "precondition_failed",
      `Attribute ${JSON.stringify(attribute)} of entry ${uuid} does not have the value in ifValues. Read the entry again before you retry.`,
    );
  }
};

/**
 * In a filter, `address.town` refers to a key of `address`. In `ifValues`, the same name would refer to a nonexistent
 * attribute, so a precondition such as `{ "address.town": null }` would always pass.
 */
const expectNoPath = (attributes: Readonly<Record<string, Value>>, name: string): void => {
  if (Object.hasOwn(attributes, name)) return;
  const parent = Object.keys(attributes).find((attribute) => name.startsWith(`${attribute}.`));
  if (parent === undefined) return;
  throw new Problem(
    "invalid_body",
    `ifValues compares whole attributes, but ${JSON.stringify(name)} is a path into ${JSON.stringify(parent)}. Give the whole value of ${JSON.stringify(parent)} instead.`,
  );
};

/**
 * The current value is converted to JSON and back, because a typed schema returns dates that clients see as strings.
 */
const isSame = (current: Value | undefined, expected: Value | undefined): boolean =>
  current === undefined || expected === undefined
    ? current === expected
    : sameBytes(encodeValue(valueFromJson(valueToJson(current), "")), encodeValue(expected));
