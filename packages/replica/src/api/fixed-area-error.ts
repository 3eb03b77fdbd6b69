import type { Uuid } from "@concordat/crdt";
import { ReplicaError } from "./replica-error.js";

/** Returns the error for a write that would take `entry` out of its fixed `area`. */
export const fixedAreaError = (entry: Uuid, attribute: string, area: string): ReplicaError =>
  new ReplicaError(
    "invalid_change",
    `Entry ${entry} cannot leave the area ${JSON.stringify(area)}, because its area is fixed. To hand it over, create a new entry in the other area. If you cannot write to that area, record a request in your own area for a full node to fulfil.`,
    { entry, attribute },
  );
