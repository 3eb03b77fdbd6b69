import type { StatusJson } from "@concordat/http-api/json";
import { systemShell } from "@concordat/storage/operating-system";
import type { Shell } from "@concordat/storage/shell-quoting";

/**
 * The actions that the web UI is allowed to perform on a node. It offers no other actions.
 *
 * @internal
 */
export interface UiCapabilities {
  /** The shell for which the web UI quotes the commands that it prints. */
  readonly shell: Shell;
  /** Whether the node is a daemon. A replica inside an application has no admin API. */
  readonly isDaemon: boolean;
  /** Whether entries can be written. A site can write only in the areas listed in `status.site.writes`. */
  readonly writeEntries: boolean;
  /**
   * Whether links can be paused and resumed, the data refreshed, the certificate renewed and `server.toml` reloaded.
   */
  readonly operate: boolean;
  /** Whether other nodes can be invited. */
  readonly invite: boolean;
  /** Whether other members can be approved, promoted, renamed and removed. */
  readonly manageMembers: boolean;
  /** Whether the cluster's shared schema can be changed. */
  readonly editSchema: boolean;
  /** Whether a new backup can be downloaded. */
  readonly downloadBackup: boolean;
  /** Whether API tokens can be created and revoked. */
  readonly manageTokens: boolean;
}

/**
 * The properties of a daemon that determine its capabilities.
 *
 * @internal
 */
export interface DaemonFacts {
  /**
   * The node's role. The role is `unjoined` until the node invites another node or joins a cluster, and `none` if the
   * node can do neither.
   */
  readonly role: "administrator" | "writer" | "reader" | "unjoined" | "none";
  readonly isOutboundOnly: boolean;
  /** False for a node inside an application, which has no API tokens. */
  readonly hasTokens: boolean;
}

/**
 * Returns the actions that the web UI is allowed to perform on a node.
 *
 * @param isReadOnly whether the web UI was opened in read-only mode
 * @param daemon the daemon's properties, or `undefined` for a replica inside an application
 */
export const capabilitiesOf = (
  { readOnly, site }: Pick<StatusJson, "readOnly" | "site">,
  isReadOnly: boolean,
  daemon?: DaemonFacts,
): UiCapabilities => {
  const operate = daemon !== undefined && !isReadOnly;
  const manageMembers = operate && daemon.role === "administrator";
  const canFound = operate && daemon.role === "unjoined" && site === undefined;
  return {
    shell: systemShell(),
    isDaemon: daemon !== undefined,
    writeEntries: !isReadOnly && !readOnly && site?.writes.length !== 0,
    operate,
    invite: (manageMembers || canFound) && !daemon.isOutboundOnly,
    manageMembers,
    editSchema: operate && site === undefined && daemon.role !== "reader" && !readOnly,
    downloadBackup: operate,
    manageTokens: operate && daemon.hasTokens,
  };
};
