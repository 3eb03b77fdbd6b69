import type { Kinds, KnownKindRules } from "@concordat/replica/portable";

/**
 * Declares the kinds (collections) of an application, in a module that the browser and the server share. It has the
 * same types as the library's `defineKinds`. To keep the browser bundle small, it leaves the validation to the server's
 * `openReplica`.
 *
 * @example
 * ```ts
 * import { defineKinds } from "@concordat/client";
 *
 * export const kinds = defineKinds({ task: { area: { type: "string", index: true }, votes: { merge: "counter" } } });
 * ```
 */
export const defineKinds = <const All extends Kinds>(kinds: All & KnownKindRules<All>): All => kinds;
