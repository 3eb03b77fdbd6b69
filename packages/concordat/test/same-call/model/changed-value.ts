// The rules of "Update" in docs/guides/writing.md, and of validators in docs/guides/schema.md.
import { reject } from "./rejection.js";
import type { Attribute } from "./schema.js";
import { asSet, filterValues, isPlainObject, isSame, mapValues, type Values } from "./values.js";

const OPERATORS = { register: [], counter: ["increment"], set: ["add", "remove"], map: ["set", "remove"] };

/** Returns whether a change describes a difference, such as `{ add }`, instead of a complete value. */
export const isOperation = ({ merge }: Attribute, change: unknown): change is Values => {
  const keys = isPlainObject(change) ? Object.keys(change) : [];
  return keys.length > 0 && keys.every((key) => (OPERATORS[merge] as string[]).includes(key));
};

/**
 * Returns the value that an attribute stores after a change, or `undefined` if it has no value.
 *
 * @param allowsOperation is false for `create`, `put` and `save`, which take only complete values.
 */
export const changedValue = (
  attribute: Attribute,
  had: unknown,
  change: unknown,
  allowsOperation: boolean,
): unknown => {
  const operation = allowsOperation && isOperation(attribute, change) ? change : undefined;
  if (change === undefined) return attribute.merge === "counter" && had !== undefined ? 0 : undefined;
  switch (attribute.merge) {
    case "register":
      return attribute.convert(change);
    case "counter":
      return operation ? Number(had ?? 0) + Number(attribute.convert(operation.increment)) : attribute.convert(change);
    case "set":
      return changedSet(attribute, (had ?? []) as unknown[], change, operation);
    case "map":
      return changedMap(attribute, (had ?? {}) as Values, change, operation);
  }
};

const changedSet = (attribute: Attribute, had: unknown[], change: unknown, operation?: Values): unknown => {
  const convertAll = (inputs: unknown = []): unknown[] =>
    Array.isArray(inputs)
      ? inputs.map((input) => (had.some((element) => isSame(element, input)) ? input : attribute.convert(input)))
      : reject();
  const removed = convertAll(operation?.remove);
  const kept = operation ? had.filter((element) => !removed.some((other) => isSame(element, other))) : [];
  const elements = asSet([...kept, ...convertAll(operation ? operation.add : change)]);
  return elements.length > 0 ? elements : undefined;
};

const changedMap = (attribute: Attribute, had: Values, change: unknown, operation?: Values): unknown => {
  const written = operation ? (operation.set ?? {}) : change;
  if (!isPlainObject(written)) return reject();
  const removed = (operation?.remove ?? []) as string[];
  const members = {
    ...(operation && filterValues(had, (_, key) => !removed.includes(key))),
    ...mapValues(written, (input) => attribute.convert(input)),
  };
  return Object.keys(members).length > 0 ? members : undefined;
};
