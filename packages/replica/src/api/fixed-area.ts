import type { Uuid } from "@concordat/crdt";
import type { Kinds } from "./entry-kinds.js";
import { ReplicaError } from "./replica-error.js";

/**
 * Returns the stored name of the area attribute, if `kind` or one of its ancestors declares that attribute as `fixed`.
 */
export const findFixedAttribute = (kinds: Kinds, kind: string): string | undefined => {
  const ancestry = new Set([kind]);
  for (const ancestor of ancestry)
    for (const [name, { belongs, fixed, reference, stored = name }] of Object.entries(kinds[ancestor] ?? {})) {
      if (fixed) return stored;
      if (belongs && reference) ancestry.add(reference);
    }
  return undefined;
};

/** Returns the error for a write that would take `entry` out of its fixed `area`. */
export const fixedAreaError = (entry: Uuid, attribute: string, area: string): ReplicaError =>
  new ReplicaError(
    "invalid_change",
    `Entry ${entry} cannot leave the area ${JSON.stringify(area)}, because its area is fixed. To hand it over, create a new entry in the other area. If you cannot write to that area, record a request in your own area for a full node to fulfil.`,
    { entry, attribute },
  );
