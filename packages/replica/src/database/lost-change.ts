import { type ChangeId, seenIn } from "@concordat/crdt";
import type { Database } from "./database.js";

/**
 * Returns whether the database lacks a change that was made on this node, for example after a restore. A withdrawn
 * change is not lost, because it has been republished under a new server UUID.
 */
export const hasLostChange = ({ state, withdrawn }: Database, { server, ts }: ChangeId): boolean =>
  !withdrawn.has(server) && ts > Math.max(seenIn(state.ruv)(server), state.uncovered.get(server) ?? 0);
