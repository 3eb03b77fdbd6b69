// The records of versions up to 1.5 have no row for a write that repeats a unique value, or for a conflict resolution
// that keeps a value. Without this file, such a value would seem to be missing before that write.

import { STANDING, sameValue } from "@concordat/crdt";
import { visibleState } from "../../merge-type/visible-state.js";
import { type Field, type FieldVersion, type HeldContent, versionsByPart } from "../record/fields.js";
import type { HeldEntry } from "./entry-log.js";
import type { Lifetime } from "./lifetimes.js";

type DatedValue = Pick<FieldVersion, "value"> & { readonly micros: number };

/** Returns the versions of an attribute's fields with their original change IDs, if a value has ever been repeated. */
export const originalVersionsOf = (
  { creations, rules }: HeldEntry,
  { attributes }: HeldContent,
  { attribute, type }: Omit<Field, "part">,
): ReadonlyMap<string, readonly FieldVersion[]> | undefined => {
  const state = attributes.get(attribute);
  if (type === "custom" || !creations.some((one) => one.attributes.get(attribute)?.named?.has(STANDING)))
    return undefined;
  return versionsByPart(state && visibleState(state, type), type, rules.mergeOf(attribute));
};

/**
 * Returns the earlier write of a value that was repeated without a row, unless `known` already has that write.
 *
 * @param original the field's current version, with its original change ID.
 */
export const findFirstWrite = (
  { micros, value }: DatedValue,
  known: readonly DatedValue[],
  original: FieldVersion | undefined,
  lifetimes: readonly Lifetime[],
): DatedValue[] => {
  const earlier = known.filter((one) => one.micros < micros);
  if (original && original.changeId.ts <= micros && sameValue(original.value, value))
    return known.some((one) => one.micros === original.changeId.ts) ? [] : [{ micros: original.changeId.ts, value }];
  if (earlier.some((one) => sameValue(one.value, value))) return [];
  // The note has gone with the value. No row has the first write either, so it was the creation or has no record.
  const begun = lifetimes.filter(({ sinceMicros }) => sinceMicros <= micros);
  const createdMicros = (begun.find(({ untilMicros }) => micros <= untilMicros) ?? begun.at(-1))?.sinceMicros ?? micros;
  const firstMicros = earlier.reduce((latest, one) => Math.max(latest, one.micros + 1), createdMicros);
  return firstMicros < micros ? [{ micros: firstMicros, value }] : [];
};
