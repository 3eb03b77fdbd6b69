import { parseLifetime } from "./duration.js";

/** A string in a rule's `where` that stands for a value of the request. */
export type Placeholder =
  | { readonly kind: "user" }
  | { readonly kind: "match" }
  | { readonly kind: "claim"; readonly name: string }
  | { readonly kind: "time"; readonly agoMs: number };

/**
 * Copies conditions, and replaces each placeholder with the result of `replace`. The callback also receives the
 * attribute or the operator that the placeholder belongs to.
 *
 * @throws RangeError if a key or a string has braces, but is no placeholder. The message starts with a verb.
 */
export const mapPlaceholders = (
  given: unknown,
  replace: (placeholder: Placeholder, key: string | undefined) => unknown,
  key?: string,
): unknown => {
  if (typeof given === "string") return /[{}]/.test(given) ? replace(parsePlaceholder(given), key) : given;
  if (Array.isArray(given)) {
    // In the list of "in", a claim contributes all of its values.
    const isSpread = (item: unknown): boolean => key === "in" && typeof item === "string";
    return given.flatMap((item) =>
      isSpread(item) ? mapPlaceholders(item, replace, key) : [mapPlaceholders(item, replace)],
    );
  }
  if (!isTable(given)) return given;
  const members = Object.entries(given).map(([name, value]) => {
    if (/[{}]/.test(name))
      throw new RangeError(`has the key ${JSON.stringify(name)}, but only a value can be a placeholder`);
    return [name, mapPlaceholders(value, replace, name)];
  });
  return Object.fromEntries(members);
};

/** Returns whether a value is a plain object, as opposed to an array or a date. */
export const isTable = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && [Object.prototype, null].includes(Object.getPrototypeOf(value));

const parsePlaceholder = (text: string): Placeholder => {
  if (text === "{user}") return { kind: "user" };
  if (text === "{match}") return { kind: "match" };
  const [, name, duration] = /^\{(?:claim:([^{}]+)|now-([^{}]+))\}$/.exec(text) ?? [];
  if (name !== undefined) return { kind: "claim", name };
  const ago = duration === undefined ? undefined : parseLifetime(duration);
  if (ago?.ok) return { kind: "time", agoMs: ago.ms };
  throw new RangeError(
    `has the value ${JSON.stringify(text)}, but a placeholder must be a whole string: "{user}", "{match}", "{claim:NAME}" or a time such as "{now-3d}"`,
  );
};
