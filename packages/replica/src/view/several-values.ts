import type { Value } from "@concordat/crdt";
import { hiddenProperty } from "@concordat/storage/internal";
import type { Entry } from "../api/entry.js";
import type { EntryAttribute } from "../api/entry-kinds.js";

/**
 * Returns an attribute's newest written value that is valid under the kind's schema. It may return `undefined` instead
 * of the value that the entry's view already has.
 */
export type NewestMatching = (attribute: EntryAttribute) => Value | undefined;

/**
 * Maps an entry to a function that finds a fallback value, if one of the entry's attributes has several merge types or
 * several values. A kind uses the fallback if it cannot read the newest value. The map stores functions instead of
 * states, so that a browser can use kinds without loading the code for merging.
 */
export const SEVERAL_VALUES = hiddenProperty<Entry, NewestMatching>("severalValues");
