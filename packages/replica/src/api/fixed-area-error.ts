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
