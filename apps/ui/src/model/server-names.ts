import type { MemberJson, NodeStatus } from "@concordat/daemon";
import { nodeKeyOf, siteTagIn } from "@concordat/replica/text";

/** Finds the display name of a node by its server UUID or by any of its writer UUIDs. */
export type ServerNames = Pick<ReadonlyMap<string, string>, "get">;

export const SELF = "this node";

/** Returns the names of this node, of the partners whose server UUID is known, and of all sites among `members`. */
export const serverNames = ({ serverUuid, partners }: NodeStatus, members: readonly MemberJson[] = []): ServerNames => {
  const names = new Map<string, string>();
  for (const { peer, origin } of partners) if (peer) names.set(nodeKeyOf(peer.serverUuid), origin);
  names.set(nodeKeyOf(serverUuid), SELF);
  const sites = new Map(members.map(({ siteTag, origin }) => [siteTag, origin]));
  return { get: (server) => names.get(nodeKeyOf(server)) ?? sites.get(siteTagIn(server)) };
};

export const shortName = (server: string): string => server.slice(0, 8);
