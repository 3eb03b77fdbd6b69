import type { Json, JsonObject } from "@concordat/json";

/**
 * The attributes that usually hold an entry's display name, in order of preference.
 *
 * @internal
 */
export const NAME_ATTRIBUTES: readonly string[] = ["name", "title", "label", "subject", "number", "key", "email", "id"];

/** Many entries have the same values for these attributes, so they are not useful as display names. */
const SHARED = ["kind", "area"];

const UUID_OR_TIME = /^(?:[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\d{4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d\d:\d\d))$/i;

/** The schema settings that determine which attribute is preferred as the display name. */
type NamingRules = Readonly<Record<string, { readonly unique?: boolean }>>;

/**
 * Returns the attribute to use as an entry's display name, or `undefined` if there is none. Prefers a conventional
 * attribute such as `title`, then a unique attribute, and then the first string in the order of `declared`.
 *
 * @internal
 */
export const nameAttributeOf = (attributes: JsonObject, declared: NamingRules = {}): string | undefined => {
  const unique = Object.keys(declared).filter((name) => declared[name]?.unique);
  const isName = (name: string, value: Json | undefined): boolean => {
    if (typeof value === "number") return NAME_ATTRIBUTES.includes(name) || unique.includes(name);
    return typeof value === "string" && value.trim() !== "" && !UUID_OR_TIME.test(value);
  };
  return [...NAME_ATTRIBUTES, ...unique, ...Object.keys(declared), ...Object.keys(attributes)].find(
    (name) => !SHARED.includes(name) && Object.hasOwn(attributes, name) && isName(name, attributes[name]),
  );
};

/**
 * Returns eight digits that tell an entry's UUID from others. They are the first ones, unless those state a time.
 *
 * @internal
 */
export const shortUuid = (uuid: string): string => (uuid[VERSION_AT] === "7" ? uuid.slice(-8) : uuid.slice(0, 8));

const VERSION_AT = "00000000-0000-".length;
