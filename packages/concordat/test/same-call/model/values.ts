/** Attribute values or changes by name. */
export type Values = Readonly<Record<string, unknown>>;

export const isPlainObject = (value: unknown): value is Values =>
  Object.prototype.toString.call(value) === "[object Object]";

export const mapValues = <From, To>(
  object: Readonly<Record<string, From>>,
  convert: (value: From, key: string) => To,
): Record<string, To> => Object.fromEntries(Object.entries(object).map(([key, value]) => [key, convert(value, key)]));

export const filterValues = <T>(
  object: Readonly<Record<string, T>>,
  keeps: (value: T, key: string) => boolean,
): Record<string, T> => Object.fromEntries(Object.entries(object).filter(([key, value]) => keeps(value, key)));

/** Returns an own member of an object. Keys such as `constructor` must not find an inherited member. */
export const memberOf = (object: unknown, key: string): unknown =>
  isPlainObject(object) && Object.hasOwn(object, key) ? object[key] : undefined;

/** Returns every value inside `value` that is neither an array nor a plain object. */
export const leavesOf = (value: unknown): unknown[] =>
  Array.isArray(value) || isPlainObject(value) ? Object.values(value).flatMap(leavesOf) : [value];

/** Returns a readable string that is equal for equal values. It ignores the order of keys and the sign of zero. */
export const canonical = (value: unknown): string => {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (Array.isArray(value)) return `[${value.map(canonical).join(", ")}]`;
  if (value instanceof Date) return `Date(${value.toISOString()})`;
  if (value instanceof Uint8Array) return `Bytes(${value.join()})`;
  const members = Object.keys(value).map((key) => `${JSON.stringify(key)}: ${canonical((value as Values)[key])}`);
  return `{${members.sort().join(", ")}}`;
};

export const isSame = (one: unknown, other: unknown): boolean => one === other || canonical(one) === canonical(other);

/** Returns the distinct values in a fixed order, because the manual promises no order for a set. */
export const asSet = (values: readonly unknown[]): unknown[] =>
  [...new Map(values.map((value) => [canonical(value), value]))]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([, value]) => value);
