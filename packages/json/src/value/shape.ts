import * as v from "valibot";
import { isJsonObject, type Json, type JsonObject } from "./json.js";

// Each response is declared once. TypeScript infers its type from the declaration, Valibot validates it, and the
// OpenAPI document is generated from it.

type ReadonlyShape<Schema extends v.GenericSchema> = v.SchemaWithPipe<
  readonly [Schema, v.ReadonlyAction<v.InferOutput<Schema>>]
>;

/** Declares an object with exactly these properties. */
export const shape = <const Entries extends v.ObjectEntries>(
  entries: Entries,
): ReadonlyShape<v.StrictObjectSchema<Entries, undefined>> => v.pipe(v.strictObject(entries), v.readonly());

/**
 * Declares a read-only array.
 *
 * @internal
 */
export const listOf = <const Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.readonly());

/**
 * Returns an OpenAPI reference to a named schema.
 *
 * @internal
 */
export const schemaReference = (name: string) => ({ $ref: `#/components/schemas/${name}` });

/** Declares a string that is typed as a union of its known values. Later versions may add other values. */
export const textOf = <Text extends string>() =>
  v.pipe(
    v.custom<Text>((text) => typeof text === "string"),
    v.metadata({ type: "string" }),
  );

/**
 * The schema of a UUID.
 *
 * @internal
 */
export const uuidShape = v.pipe(v.string(), v.metadata({ format: "uuid" }));
/**
 * The schema of an ISO 8601 timestamp.
 *
 * @internal
 */
export const timeShape = v.pipe(
  v.string(),
  v.metadata({ format: "date-time", description: "A UTC timestamp with microseconds." }),
);

const isJson = (json: unknown): json is Json => json !== undefined;

/**
 * The schema of an attribute value.
 *
 * @internal
 */
export const valueShape = v.pipe(v.custom<Json>(isJson), v.metadata(schemaReference("Value")));

/**
 * Declares an object of attributes whose values follow the named OpenAPI schema. Valibot's `record` is avoided because
 * it skips names such as `constructor`.
 *
 * @internal
 */
export const attributesOf = (schema: "Value" | "Patch" | "Change") =>
  v.pipe(
    v.custom<JsonObject>(isJsonObject, "must be an object of attributes"),
    v.metadata({
      type: "object",
      // A name has at most 255 bytes, and therefore at most 255 characters.
      propertyNames: { minLength: 1, maxLength: 255 },
      additionalProperties: schemaReference(schema),
    }),
  );

/**
 * The schema of an entry's attributes.
 *
 * @internal
 */
export const attributesShape = attributesOf("Value");
