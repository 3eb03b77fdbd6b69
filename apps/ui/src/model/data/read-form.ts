import type { Json, JsonObject } from "@concordat/http-api/json";
import { type Field, isUnedited } from "./field.js";
import { readField } from "./read-field.js";

export type ReadForm =
  | { readonly kind: "read"; readonly attributes: JsonObject }
  | { readonly kind: "wrong"; readonly problems: ReadonlyMap<string, string> };

export interface FormOptions {
  /** Whether the form creates an entry. A text field that the user has cleared then has no value. */
  readonly isNew?: boolean;
  /** The attribute in which an empty string means that the entry has no area. */
  readonly areaAttribute?: string | undefined;
}

/** Returns the attributes that a form's fields describe, or the problem of each invalid field. */
export const readForm = (fields: readonly Field[], options: FormOptions = {}): ReadForm => {
  const problems = new Map<string, string>();
  const attributes: [string, Json][] = [];
  for (const field of fields.filter((one) => one.problem !== undefined || hasValue(one, options))) {
    const reading = readField(field);
    if (field.name.trim() === "" && !field.original) problems.set(field.name, "Enter a name for the attribute.");
    else if ("problem" in reading) problems.set(field.name, reading.problem);
    else attributes.push([field.name, reading.value]);
  }
  return problems.size > 0 ? { kind: "wrong", problems } : { kind: "read", attributes: Object.fromEntries(attributes) };
};

/**
 * Returns whether a field has a value to write. A text field that the user has cleared is written as an empty string.
 */
export const hasValue = (field: Field, { isNew = false, areaAttribute }: FormOptions = {}): boolean => {
  const { name, type, text, choices, isUnset } = field;
  if (text !== "") return true;
  if (isUnset || (isNew && name === areaAttribute)) return false;
  return isUnedited(field) || (type === "text" && !choices && !isNew && name !== areaAttribute);
};

/** Returns the stored values that the fields started with. The node does not transform those values again. */
export const collectBasis = (fields: readonly Field[]): JsonObject =>
  Object.fromEntries(fields.flatMap(({ name, original }) => (original ? [[name, original.value]] : [])));
