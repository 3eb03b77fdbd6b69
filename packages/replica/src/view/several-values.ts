import type { Value } from "@concordat/crdt";
import type { Entry } from "../api/entry.js";
import type { EntryAttribute } from "../api/entry-kinds.js";

/** Returns the newest of an attribute's written values that matches the rules of a kind. */
export type NewestMatching = (attribute: EntryAttribute) => Value | undefined;

/**
 * The entries that have an attribute with several merge types or values, for a kind that cannot read the newest one.
 * The map holds functions instead of states, so that a browser can use kinds without loading the code for merging.
 */
export const SEVERAL_VALUES = new WeakMap<Entry, NewestMatching>();
