import type { Json, JsonObject } from "@concordat/http-api/json";
import { isEqual, isObject, isTagged } from "./value.js";

/** Returns the JSON Merge Patch (RFC 7396) that turns `before` into `after`. In the patch, null removes a member. */
export const mergePatchBetween = (before: JsonObject, after: JsonObject): JsonObject => {
  const removed = Object.keys(before).filter((name) => !Object.hasOwn(after, name));
  const changed = Object.keys(after).filter((name) => !isEqual(before[name], after[name]));
  return Object.fromEntries([
    ...removed.map((name): [string, Json] => [name, null]),
    ...changed.map((name): [string, Json] => [name, patchOf(before[name], after[name] as Json)]),
  ]);
};

/** Returns the patch for one value. Tagged objects, such as bytes and large integers, are replaced as a whole. */
const patchOf = (before: Json | undefined, after: Json): Json =>
  isObject(before) && isObject(after) && !isTagged(before) && !isTagged(after)
    ? mergePatchBetween(before, after)
    : after;
