import type { NodeStatus } from "@concordat/daemon";

/** Display names by server UUID. */
export type ServerNames = ReadonlyMap<string, string>;

export const SELF = "this node";

/** Returns the display names of this node and of the partners whose server UUID is known. */
export const serverNames = ({ serverUuid, partners }: NodeStatus): ServerNames =>
  new Map([
    ...partners.flatMap(({ peer, origin }): [string, string][] => (peer ? [[peer.serverUuid, origin]] : [])),
    [serverUuid, SELF],
  ]);

export const shortName = (server: string): string => server.slice(0, 8);
