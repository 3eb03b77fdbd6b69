import type { Uuid } from "@concordat/crdt";
import { ReplicaError } from "./replica-error.js";

/** Returns the error for a move in a cluster with sites, if the entry's `kind` does not allow moves. */
export const unmovableError = (
  entry: Uuid,
  kind: string | undefined,
  attribute: string,
  area: string,
): ReplicaError => {
  const remedy =
    kind === undefined
      ? "Create a new entry in the other area instead."
      : `Create a new entry in the other area instead, or declare \`fixed: false\` for ${kind}.${attribute}. Moves with sites are experimental.`;
  const cause = kind === undefined ? "the entry has no kind" : "its kind does not allow moves";
  const message = `Entry ${entry} cannot leave the area ${JSON.stringify(area)}, because the cluster has sites, and ${cause}. ${remedy}`;
  return new ReplicaError("invalid_change", message, { entry, attribute });
};

/** Returns the error for a write that would take `entry` out of its fixed `area`. */
export const fixedAreaError = (entry: Uuid, attribute: string, area: string): ReplicaError =>
  new ReplicaError(
    "invalid_change",
    `Entry ${entry} cannot leave the area ${JSON.stringify(area)}, because its area is fixed. To hand it over, create a new entry in the other area. If you cannot write to that area, record a request in your own area for a full node to fulfil.`,
    { entry, attribute },
  );

/** Creates the error for a write that gives a child another area than its parent has. */
export const parentAreaError = (
  entry: Uuid,
  parent: Uuid,
  attribute: string,
  area: string | undefined,
): ReplicaError => {
  const where = area === undefined ? "has no area" : `is in the area ${JSON.stringify(area)}`;
  const message = `Entry ${entry} must be in the area of its parent ${parent}, which ${where}. Move the parent instead, or leave out ${JSON.stringify(attribute)}.`;
  return new ReplicaError("invalid_change", message, { entry });
};
