import type { SchemaJson } from "@concordat/http-api/json";

/**
 * Returns the kinds whose entries are deleted together with an entry of one of `kinds`, including grandchildren. The
 * result contains `undefined` if entries of any kind can be deleted.
 */
export const findCascadedKinds = (
  schema: SchemaJson,
  kinds: readonly (string | undefined)[],
): readonly (string | undefined)[] => {
  const references = listCascadingReferences(schema);
  const parents = new Set(kinds);
  const children = new Set<string | undefined>();
  for (const parent of parents)
    for (const { kind } of references.filter(({ target = parent }) => target === parent)) {
      children.add(kind);
      parents.add(kind);
    }
  return [...children];
};

/** Lists the attributes that make an entry get deleted together with the entry that they refer to. */
export const listCascadingReferences = (schema: SchemaJson) =>
  [[undefined, schema.attributes] as const, ...Object.entries(schema.kinds ?? {})].flatMap(([kind, attributes]) =>
    Object.entries(attributes)
      .filter(([, { cascades }]) => cascades)
      .map(([attribute, { target }]) => ({ kind, attribute, target })),
  );
