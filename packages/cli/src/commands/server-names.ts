import type { NodeStatus } from "@concordat/daemon";
import { nodeKeyOf } from "@concordat/replica/text";

/** Finds the display name of a node by its server UUID or by any of its writer UUIDs. */
export type ServerNames = Pick<ReadonlyMap<string, string>, "get">;

export const serverNamesOf = ({ serverUuid, partners }: Pick<NodeStatus, "serverUuid" | "partners">): ServerNames => {
  const names = new Map<string, string>();
  for (const { peer, origin } of partners) if (peer) names.set(nodeKeyOf(peer.serverUuid), origin);
  names.set(nodeKeyOf(serverUuid), "this node");
  return { get: (server) => names.get(nodeKeyOf(server)) };
};
