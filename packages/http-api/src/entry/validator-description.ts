import { isJsonObject, type Json, type JsonObject } from "@concordat/json";

type Choice = string | number;

/** What a form needs to know about the input of a validator. */
export interface ValidatorDescription {
  readonly inputType?: string;
  readonly choices?: readonly Choice[];
}

/** A validator that may implement Standard JSON Schema (https://standardschema.dev/json-schema). */
interface Describable {
  readonly "~standard": { readonly jsonSchema?: { input(options: { readonly target: string }): Json } };
}

/** The web UI polls the schema, and a conversion to JSON Schema can be slow. */
const DESCRIPTIONS = new WeakMap<object, ValidatorDescription>();

/** Describes a validator's input. The result is empty unless the validator describes itself as JSON Schema. */
export const describeValidator = (validator: object): ValidatorDescription => {
  const description = DESCRIPTIONS.get(validator) ?? summarize(readJsonSchema(validator as Describable));
  DESCRIPTIONS.set(validator, description);
  return description;
};

const readJsonSchema = (validator: Describable): Json | undefined => {
  try {
    return validator["~standard"].jsonSchema?.input({ target: "draft-2020-12" });
  } catch {
    // JSON Schema cannot express every type, such as a date.
    return undefined;
  }
};

const summarize = (schema: Json | undefined): ValidatorDescription => {
  const variants = listVariants(schema, schema, []).filter(
    (variant) => variant.type !== "null" && variant.const !== null,
  );
  const choices = variants.map((variant) => variant.const);
  const [inputType, ...others] = new Set(variants.map((variant) => variant.type ?? typeof variant.const));
  if (typeof inputType !== "string" || inputType === "undefined" || others.length > 0) return {};
  return choices.every(isChoice) ? { inputType, choices } : { inputType };
};

/**
 * Splits the unions in a JSON Schema, so that each variant has at most one type or one constant.
 *
 * @param followed the references that have led from `root` to `schema`.
 */
const listVariants = (
  schema: Json | undefined,
  root: Json | undefined,
  followed: readonly string[],
): readonly JsonObject[] => {
  if (!isJsonObject(schema)) return [{}];
  const { $ref, ...siblings } = schema;
  if (typeof $ref === "string") {
    // A union that contains itself gains no variant from that.
    if (followed.includes($ref)) return [];
    const target = resolveReference($ref, root);
    return listVariants({ ...(isJsonObject(target) && target), ...siblings }, root, [...followed, $ref]);
  }
  const { anyOf = schema.oneOf, enum: values, type } = schema;
  if (Array.isArray(anyOf)) return anyOf.flatMap((variant) => listVariants(variant, root, followed));
  if (Array.isArray(values)) return values.map((value) => ({ const: value }));
  return Array.isArray(type) ? type.map((one) => ({ type: one })) : [schema];
};

/** Resolves a reference such as `#/$defs/Status`. Returns `undefined` unless it is a JSON Pointer into `root`. */
const resolveReference = (reference: string, root: Json | undefined): Json | undefined => {
  const [start, ...tokens] = reference.split("/");
  if (start !== "#") return undefined;
  return tokens.reduce((outer, token) => {
    const name = token.replaceAll("~1", "/").replaceAll("~0", "~");
    // A reference should be percent-encoded, but not every library encodes it.
    const members = Object.entries<Json>(Object(outer));
    return members.find(([key]) => key === name || encodeURIComponent(key) === name)?.[1];
  }, root);
};

const isChoice = (json: Json | undefined): json is Choice => typeof json === "string" || typeof json === "number";
