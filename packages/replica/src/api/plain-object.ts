import { expectMembers } from "./arguments.js";
import { ReplicaError } from "./replica-error.js";

/** The declared attributes, by the names that the caller uses. */
type Names = Readonly<Record<string, unknown>>;

/**
 * Rejects an object whose values a call would overlook, because the object inherits them, as from the getters of a
 * class.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const expectOwnKeys = (given: object, what: string, declared: Names): void => {
  if (isLiteral(given)) return;
  expectMembers(given, what);
  if (isPlain(given)) return;
  const isEmpty = Object.keys(given).length === 0;
  // A class with fields may also have getters that are not meant as attributes.
  const key = inheritedKeys(given).find(
    (name) => !Object.hasOwn(given, name) && (isEmpty || Object.hasOwn(declared, name)),
  );
  if (key === undefined) return;
  throw new ReplicaError(
    "invalid_argument",
    `The ${what} must be the object's own properties, but ${JSON.stringify(key)} is inherited or is a getter of its class. Pass a plain object.`,
  );
};

/** Recognizes the usual argument, which needs no other check. */
const isLiteral = (given: unknown): boolean => Boolean(given) && Object.getPrototypeOf(given) === Object.prototype;

/** A plain object may come from another realm, which has its own `Object.prototype`. */
export const isPlain = (given: object): boolean => {
  const prototype: object | null = Object.getPrototypeOf(given);
  if (prototype === Object.prototype || prototype === null) return true;
  return Object.getPrototypeOf(prototype) === null && inheritedKeys(given).length === 0;
};

/** Returns the names of the values and getters that an object inherits. */
const inheritedKeys = (object: object): string[] => {
  const prototype: object | null = Object.getPrototypeOf(object);
  if (prototype === null) return [];
  const members = Object.entries(Object.getOwnPropertyDescriptors(prototype));
  const own = members.filter(([key, { value }]) => key !== "__proto__" && typeof value !== "function");
  return [...own.map(([key]) => key), ...inheritedKeys(prototype)];
};
