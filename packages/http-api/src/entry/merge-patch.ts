import type { Value } from "@concordat/crdt";
import { isJsonObject, isTagged, type Json, type JsonObject, valueToJson } from "@concordat/json";

/**
 * Applies a JSON Merge Patch (RFC 7396, section 2) without modifying either argument. A tagged object, such as one for
 * bytes or a large integer, is treated as a single value and is never merged.
 */
export const mergePatch = (target: Json | undefined, patch: Json): Json => {
  if (!isMergeable(patch)) return patch;
  const result = new Map(isMergeable(target) ? Object.entries(target) : []);
  for (const [name, member] of Object.entries(patch)) {
    if (member === null) result.delete(name);
    else result.set(name, mergePatch(result.get(name), member));
  }
  return Object.fromEntries(result);
};

export const isMergeable = (json: Json | undefined): json is JsonObject => isJsonObject(json) && !isTagged(json);

/**
 * Classifies a patch of one attribute. Returns `undefined` if it only removes values, `before` if it changes nothing,
 * and otherwise the patch.
 */
export const effectOfPatch = (before: Value | undefined, patch: Json): unknown => {
  if (onlyRemoves(patch)) return undefined;
  if (before === undefined || typeof patch !== "object") return patch;
  const json = valueToJson(before);
  return JSON.stringify(mergePatch(json, patch)) === JSON.stringify(json) ? before : patch;
};

const onlyRemoves = (patch: Json): boolean =>
  patch === null || (isMergeable(patch) && Object.keys(patch).length > 0 && Object.values(patch).every(onlyRemoves));
