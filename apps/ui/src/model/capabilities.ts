import type { Overview } from "@concordat/cli";

/** What the web UI may do on the node. */
export type Capabilities = NonNullable<Overview["can"]>;

/** Returns the capabilities that the node reports. A server that reports none gets a web UI without changes. */
export const capabilitiesIn = ({ can, replicaName }: Overview): Capabilities =>
  can ?? {
    shell: "posix",
    isDaemon: replicaName === undefined,
    writeEntries: false,
    operate: false,
    invite: false,
    manageMembers: false,
    manageSites: false,
    editSchema: false,
    downloadBackup: false,
    backUp: false,
    manageTokens: false,
  };
