import type { Kinds, KnownKindRules } from "@concordat/replica/portable";

/**
 * Declares an application's kinds (collections). Call it in a module that the browser and the server share. It has the
 * same types as the library's `defineKinds`. To keep the browser bundle small, it does not validate the kinds. The
 * server's `openReplica` does that.
 *
 * @example
 * ```ts
 * import { defineKinds } from "@concordat/client";
 *
 * export const kinds = defineKinds({
 *   task: { area: { type: "string", index: true, fixed: true }, votes: { merge: "counter" } },
 * });
 * ```
 */
export const defineKinds = <const All extends Kinds>(kinds: All & KnownKindRules<All>): All => kinds;
