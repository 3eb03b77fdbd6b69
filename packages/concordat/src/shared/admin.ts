// `sharedReplica` loads this file on demand. It keeps the daemon's other exports out of the library's bundle.
export { type EmbeddedNode, prepareNode } from "@concordat/daemon/internal";
