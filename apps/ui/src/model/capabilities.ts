import type { Overview } from "@concordat/cli";

/** The actions that the web UI may perform on the node. */
export type Capabilities = NonNullable<Overview["can"]>;

/** Returns the capabilities that the node reports. If the server reports no capabilities, the web UI is read-only. */
export const capabilitiesIn = ({ can, replicaName }: Overview): Capabilities =>
  can ?? {
    shell: "posix",
    isDaemon: replicaName === undefined,
    writeEntries: false,
    operate: false,
    invite: false,
    manageMembers: false,
    editSchema: false,
    downloadBackup: false,
    manageTokens: false,
  };
