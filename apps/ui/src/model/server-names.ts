import type { NodeStatus } from "@concordat/daemon";
import { nodeKeyOf } from "@concordat/replica/text";

/** Finds the display name of a node by its server UUID or by any of its writer UUIDs. */
export type ServerNames = Pick<ReadonlyMap<string, string>, "get">;

export const SELF = "this node";

/** Returns the display names of this node and of the partners whose server UUID is known. */
export const serverNames = ({ serverUuid, partners }: NodeStatus): ServerNames => {
  const names = new Map<string, string>();
  for (const { peer, origin } of partners) if (peer) names.set(nodeKeyOf(peer.serverUuid), origin);
  names.set(nodeKeyOf(serverUuid), SELF);
  return { get: (server) => names.get(nodeKeyOf(server)) };
};

export const shortName = (server: string): string => server.slice(0, 8);
