import type { Json } from "@concordat/http-api/json";

/** The result of parsing the user's input: its value, or a validation error. */
export type Reading<Value = Json> = { readonly value: Value } | { readonly problem: string };
