import type { EntryJson, Json, JsonObject, SchemaJson } from "@concordat/http-api/json";
import { columnsFor, exampleIn, KIND, kindIn, nameFirst, rulesOf, schemaFor } from "./columns.js";
import { withValue } from "./entry-change.js";
import { type Field, fieldOf, textOf } from "./field.js";
import { readField } from "./read-field.js";
import { hasValue } from "./read-form.js";
import { changedKeys, isObject, ownValue } from "./value.js";

type Examples = readonly Pick<EntryJson, "attributes">[];

/**
 * Returns the fields of an entry's form. There is a field for each attribute declared by the entry's kind, and for any
 * other attribute found in the entry or in the examples.
 */
export const formFields = (schema: SchemaJson, attributes: JsonObject, examples: Examples = []): readonly Field[] =>
  nameFirst(columnsFor(schema, kindIn(attributes), [...examples, { attributes }])).map(({ name, rules }) =>
    fieldOf(name, ownValue(attributes, name), rules, exampleIn(examples, name)),
  );

/** Returns the initial values for a new entry's form. Sets, maps and counters always start empty. */
export const startingValues = (schema: SchemaJson, kind: string | undefined): JsonObject => {
  const declared = Object.entries((kind === undefined ? schema : schemaFor(schema, kind)).attributes);
  const values = declared.flatMap(([name, rules]) => {
    const value = rules.initial ?? rules.default;
    return value === undefined || value === "" || rules.merge !== "register" ? [] : [[name, value] as const];
  });
  return { ...Object.fromEntries(values), ...(kind !== undefined && { [KIND]: kind }) };
};

/** Returns the initial values for a duplicate's form. Like every new entry, a duplicate gets the `initial` values. */
export const copiedValues = (schema: SchemaJson, original: JsonObject): JsonObject => {
  const declared = Object.entries(schemaFor(schema, kindIn(original)).attributes);
  const initials = declared.flatMap(([name, { initial }]) => (initial === undefined ? [] : [[name, initial]]));
  return { ...Object.fromEntries(initials), ...original };
};

/**
 * Adds fields for declared attributes that are missing from a form. Fields can be missing if the schema or the entry's
 * kind has changed since the form was opened.
 */
export const withDeclared = (fields: readonly Field[], schema: SchemaJson): readonly Field[] => {
  const kind = fields.find(({ name }) => name === KIND)?.text;
  const added = columnsFor(schema, kind, [])
    .filter((column) => fields.every(({ name }) => name !== column.name))
    .map(({ name, rules }) => fieldOf(name, undefined, rules));
  return fields.toSpliced(fields.at(-1)?.name === KIND ? -1 : fields.length, 0, ...added);
};

/** A form, together with the entry values that the user's edits are based on. */
export interface EditedForm {
  readonly base: JsonObject;
  readonly fields: readonly Field[];
}

/**
 * Rebases a form onto its entry's latest values. The fields that the user has edited keep their input.
 *
 * @param isReassigned returns whether somebody else has assigned a counter. The user's number then replaces theirs.
 */
export const rebasedForm = (
  schema: SchemaJson,
  { base, fields }: EditedForm,
  latest: JsonObject,
  isReassigned: (name: string) => boolean,
): EditedForm => {
  const [old, now] = [formFields(schema, base), formFields(schema, latest)];
  const find = (among: readonly Field[], name: string) => among.find((field) => field.name === name);
  const isEdited = ({ name, text }: Field): boolean => text !== find(old, name)?.text;
  const kept = fields.flatMap((field) =>
    isEdited(field)
      ? rebasedField(field, ownValue(base, field.name), ownValue(latest, field.name))
      : (find(now, field.name) ?? []),
  );
  const added = now.filter(({ name }) => !find(fields, name) && !find(old, name));
  // Edits to sets and counters are written as deltas, so their base must remain the value that the user started
  // editing.
  const merging = fields.filter((field) => {
    const merge = rulesOf(schemaFor(schema, kindIn(base)), field.name)?.merge;
    return (
      isEdited(field) && hasValue(field) && (merge === "set" || (merge === "counter" && !isReassigned(field.name)))
    );
  });
  const values = merging.reduce((all, { name }) => withValue(all, name, ownValue(base, name)), latest);
  return { base: values, fields: [...kept, ...added] };
};

/**
 * Rebases a field that the user has edited, after someone else has changed the stored value from `before` to `now`. For
 * a map, the other person's changes are applied to every key that the user has not edited.
 */
export const rebasedField = (field: Field, before: Json | undefined, now: Json | undefined): Field => {
  const reading = readField(field);
  if (field.type !== "map" || !("value" in reading) || !isObject(reading.value)) return field;
  const values = new Map(Object.entries(isObject(now) ? now : {}));
  for (const key of changedKeys(before, reading.value)) {
    const typed = ownValue(reading.value, key);
    if (typed === undefined) values.delete(key);
    else values.set(key, typed);
  }
  return { ...field, text: textOf(Object.fromEntries(values), "map") };
};
