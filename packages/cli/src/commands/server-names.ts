import type { MemberJson, NodeStatus } from "@concordat/daemon";
import { nodeKeyOf, siteTagIn } from "@concordat/replica/text";
import type { DaemonClient } from "../client/daemon-client.js";
import { membersOf } from "../client/members-of.js";

/** Finds the display name of a node by its server UUID or by any of its writer UUIDs. */
export type ServerNames = Pick<ReadonlyMap<string, string>, "get">;

/** Returns the names of this node, of the partners whose server UUID is known, and of all sites among `members`. */
const serverNamesOf = (
  { serverUuid, partners }: Pick<NodeStatus, "serverUuid" | "partners">,
  members: readonly MemberJson[],
): ServerNames => {
  const names = new Map<string, string>();
  for (const { peer, origin } of partners) if (peer) names.set(nodeKeyOf(peer.serverUuid), origin);
  names.set(nodeKeyOf(serverUuid), "this node");
  const sites = new Map(members.map(({ siteTag, origin }) => [siteTag, origin]));
  return { get: (server) => names.get(nodeKeyOf(server)) ?? sites.get(siteTagIn(server)) };
};

/** Asks the daemon for the names of the nodes. Pass `known` if the status has already been read. */
export const readServerNames = async (daemon: DaemonClient, known?: NodeStatus): Promise<ServerNames> => {
  const status = known ?? (await daemon.json<NodeStatus>({ method: "GET", path: "/v1/status" }));
  return serverNamesOf(status, await membersOf(daemon, status));
};
