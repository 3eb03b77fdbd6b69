import type { Schema } from "@concordat/replica";
import type { EntryKind } from "@concordat/replica/portable";

/**
 * Returns a warning for each unique attribute that spans areas. A user who writes a value to such an attribute learns
 * from the rejection that an entry in another area has the same value.
 *
 * @param common the rules that apply to entries of every kind.
 */
export const schemaWarnings = (kinds: readonly EntryKind[], common: Schema, areaAttribute: string): string[] =>
  kinds.flatMap((kind) => {
    const area = kind.byStored.get(areaAttribute)?.name ?? areaAttribute;
    return [...kind.attributes.values()].flatMap(({ name, rules, stored }) => {
      const spansAreas = [rules, Object.hasOwn(common, stored) ? common[stored] : undefined].some(
        (one) => one?.unique || (one?.uniqueWith && !one.uniqueWith.includes(area)),
      );
      if (!spansAreas || stored === areaAttribute) return [];
      const key = JSON.stringify([...(rules.uniqueWith ?? []), area]);
      return `${kind.name}.${name} is unique across all areas, so users can find out which values exist in areas that they may not read. Declare it with uniqueWith: ${key}, or leave "${kind.name}" out of the "kinds" option of createSync.`;
    });
  });

/**
 * Returns the warning for a kind that was scanned to load one area. An indexed kind gets no warning, because it is scanned
 * only if the area has most of its entries.
 */
export const indexWarning = (kind: EntryKind, areaAttribute: string): string | undefined => {
  const { name: area = areaAttribute, rules } = kind.byStored.get(areaAttribute) ?? {};
  if (rules?.index || rules?.ordered) return undefined;
  return `${kind.name}.${area} has no index, so loading one area reads the entries of all areas. Declare ${area}: { type: "string", index: true } in the kind "${kind.name}".`;
};
