import type { Capabilities } from "./capabilities.js";
import { isOutboundOnly, type NodeRow } from "./node-rows.js";

/** The actions that are available on a node's page. A flag is false if the daemon would always reject the action. */
export interface NodeActions {
  readonly pause: boolean;
  /** Replaces this node's data with a copy of the other node's data. */
  readonly refresh: boolean;
  readonly rename: boolean;
  readonly promote: boolean;
  /** Changes a site's areas and expected contact interval, or retires it. */
  readonly changeSite: boolean;
  readonly remove: boolean;
}

export const nodeActions = (row: NodeRow, can: Capabilities): NodeActions => {
  const { isSelf, role, member, partner } = row;
  const isManaged = can.manageMembers && member !== undefined && !isSelf;
  const hasOrigin = member !== undefined && role !== "site" && !isOutboundOnly(row);
  const pulls = partner !== undefined && partner.direction !== "supply" && partner.state !== "paused";
  return {
    pause: can.operate && partner !== undefined,
    // A site holds only part of the data, so it cannot be the source of a refresh.
    refresh: can.operate && pulls && role !== "site",
    rename: hasOrigin && (isSelf ? can.operate : isManaged),
    promote: hasOrigin && isManaged && role !== "administrator",
    changeSite: isManaged && role === "site" && member.isRetiring !== true,
    remove: isManaged,
  };
};
