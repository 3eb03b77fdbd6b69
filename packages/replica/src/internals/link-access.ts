import type { Replica } from "../api/replica.js";
import type { MemberLinks } from "../replication/link/member-links.js";
import { internalsOf } from "./internals-of.js";

/**
 * Returns the interface that a node's membership service uses to monitor and control the replica's links.
 *
 * @internal
 */
export const memberLinksOf = (replica: Replica): MemberLinks => internalsOf(replica).memberLinks;
