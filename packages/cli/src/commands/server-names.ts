import type { NodeStatus } from "@concordat/daemon";

/** Maps server UUIDs to node names, for the nodes that this node knows. */
export type ServerNames = ReadonlyMap<string, string>;

export const serverNamesOf = ({ serverUuid, partners }: Pick<NodeStatus, "serverUuid" | "partners">): ServerNames =>
  new Map([
    ...partners.flatMap(({ peer, origin }): [string, string][] => (peer ? [[peer.serverUuid, origin]] : [])),
    [serverUuid, "this node"],
  ]);
