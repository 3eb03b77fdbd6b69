import type { Value } from "@concordat/crdt";
import type { Entry } from "../api/entry.js";
import type { EntryAttribute } from "../api/entry-kinds.js";

/** Returns the newest of an attribute's written values that matches the rules of a kind. */
export type NewestMatching = (attribute: EntryAttribute) => Value | undefined;

/**
 * Maps an entry with several merge types or values in one attribute to a function that finds a fallback value. A kind
 * uses the fallback if it cannot read the newest value. The map holds functions instead of states, so that a browser
 * can use kinds without loading the code for merging.
 */
export const SEVERAL_VALUES = new WeakMap<Entry, NewestMatching>();
