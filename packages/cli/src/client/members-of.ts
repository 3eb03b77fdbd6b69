import type { MemberJson, MembersAnswer, NodeStatus } from "@concordat/daemon";
import type { DaemonClient } from "./daemon-client.js";
import { DaemonProblem } from "./problem-of.js";

/**
 * Reads the member list, for commands that do not strictly need it. Returns an empty list if the daemon cannot provide
 * the members.
 */
export const membersOf = async (daemon: DaemonClient, { origin }: NodeStatus): Promise<readonly MemberJson[]> => {
  if (origin === undefined) return [];
  try {
    return (await daemon.json<MembersAnswer>({ method: "GET", path: "/v1/admin/members" })).members;
  } catch (error) {
    if (error instanceof DaemonProblem) return [];
    throw error;
  }
};
