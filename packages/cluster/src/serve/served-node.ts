import type { Log, Replica } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { hiddenProperty } from "@concordat/storage/internal";
import type { MemberFileKeeper } from "../files/member-file.js";
import type { JoinControl } from "../membership/join-topology.js";
import type { NodeFindings } from "../membership/own-report.js";
import type { NodeNetwork } from "../network/node-network.js";

/** The network that `serve` has opened for a replica. */
export interface ServedNode {
  readonly network: NodeNetwork;
  /** The directory of the node's identity. */
  readonly directory: string;
  readonly keeper: MemberFileKeeper | undefined;
}

/** This is a property of the internals, because all views of a replica share them. */
const SERVED = hiddenProperty<object, ServedNode>("servedNode");

export const rememberServedNode = (replica: Replica, node: ServedNode): void => SERVED.set(internalsOf(replica), node);

/** Returns the open network of a replica, or `undefined` if the replica is not being served. */
export const findServedNode = (replica: Replica): ServedNode | undefined => {
  const node = SERVED.get(internalsOf(replica));
  return node?.network.isClosed ? undefined : node;
};

/** What `sharedReplica` provides to `serve`, so that the node reports as much as a daemon. */
export interface NodeHost extends Pick<JoinControl, "inheritBackups"> {
  readonly findings: NodeFindings;
  readonly log: Log | undefined;
  readonly onRefusal: (code: string) => void;
}

const HOST = hiddenProperty<object, NodeHost>("nodeHost");

export const rememberNodeHost = (replica: Replica, host: NodeHost): void => HOST.set(internalsOf(replica), host);

export const findNodeHost = (replica: Replica): NodeHost | undefined => HOST.get(internalsOf(replica));
