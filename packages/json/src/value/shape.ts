import * as v from "valibot";
import { isJsonObject, type Json, type JsonObject } from "./json.js";

// One declaration for each answer: TypeScript infers its type, Valibot checks it, and the OpenAPI document describes
// it.

/** An object with exactly these members. */
export const shape = <const Entries extends v.ObjectEntries>(entries: Entries) =>
  v.pipe(v.strictObject(entries), v.readonly());

export const listOf = <const Item extends v.GenericSchema>(item: Item) => v.pipe(v.array(item), v.readonly());

export const schemaReference = (name: string) => ({ $ref: `#/components/schemas/${name}` });

/** A text whose known values have a type; later versions may add others. */
export const textOf = <Text extends string>() =>
  v.pipe(
    v.custom<Text>((text) => typeof text === "string"),
    v.metadata({ type: "string" }),
  );

export const uuidShape = v.pipe(v.string(), v.metadata({ format: "uuid" }));
export const timeShape = v.pipe(
  v.string(),
  v.metadata({ format: "date-time", description: "UTC, with microseconds." }),
);

const isJson = (json: unknown): json is Json => json !== undefined;

export const valueShape = v.pipe(v.custom<Json>(isJson), v.metadata(schemaReference("Value")));

/** Attributes by name, each as the schema describes it. Valibot's records skip names such as `constructor`. */
export const attributesOf = (schema: "Value" | "Patch" | "Change") =>
  v.pipe(
    v.custom<JsonObject>(isJsonObject, "must be an object of attributes"),
    v.metadata({
      type: "object",
      // A name has at most 255 bytes, and so at most 255 characters.
      propertyNames: { minLength: 1, maxLength: 255 },
      additionalProperties: schemaReference(schema),
    }),
  );

export const attributesShape = attributesOf("Value");
