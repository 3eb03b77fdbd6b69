import { isJsonObject, type Json } from "@concordat/json/portable";
import { base64Of, encodeValue, type Value } from "@concordat/replica/portable";
import { sha256 } from "./sha256.js";

/**
 * Stands for a large value in `seen`. It is deliberately not the JSON of any value, so a server that does not know
 * digests rejects the change instead of misreading it.
 */
export type ValueDigest = { readonly $object: string };

export const digestOf = (value: Value): ValueDigest => ({ $object: `sha256:${base64Of(sha256(encodeValue(value)))}` });

export const isDigest = (json: Json | undefined): json is ValueDigest =>
  isJsonObject(json) && typeof json.$object === "string" && Object.keys(json).length === 1;
