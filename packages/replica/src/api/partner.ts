import type { Channel } from "@concordat/protocol";
import type { SiteOptions } from "./site.js";

/**
 * The direction of a link. With `mutual-pull`, each node pulls from the other. With `pull`, this node only pulls. With
 * `allow-pull`, this node only supplies changes.
 */
export type PartnerType = "mutual-pull" | "pull" | "allow-pull";

/** Configures replication with one other node. */
export interface PartnerOptions {
  /** Identifies the partner. It is `repl://host:port`, or the name of an outbound-only partner. */
  readonly origin: string;
  readonly type: PartnerType;
  /** Opens a mutually authenticated connection, or rejects with a `ProtocolError`. It is not used for `allow-pull`. */
  readonly connect: (signal: AbortSignal) => Promise<Channel>;
  /**
   * Whether to refresh from this partner automatically when replication cannot continue otherwise. Changes that the
   * refresh would discard are passed to `onDiscard` first.
   */
  readonly automaticRefresh: boolean;
  /** Whether to repair a damaged database from this partner automatically. The default is `automaticRefresh`. */
  readonly automaticRepair?: boolean | undefined;
  /**
   * Whether the partner is outbound-only, for example behind NAT. The partner opens all connections, and `connect`
   * waits for the next one.
   */
  readonly calls?: boolean | undefined;
  /**
   * Makes the partner a site (a partial replica). This node sends the site's rights to the partner, so no configuration
   * is needed on the partner.
   */
  readonly site?: SiteOptions | undefined;
  /**
   * The previous origins of a partner whose address has changed. If replication was paused under one of these origins,
   * it stays paused.
   */
  readonly formerOrigins?: readonly string[] | undefined;
}

/**
 * The property of a replica that holds its ID. Unlike the server UUID, the ID outlives a refresh and a restore. `connect`
 * copies the property to the partner's options, because its origins name only the link.
 */
export const NODE_ID = Symbol.for("concordat.nodeId");

/** The key under which `connect` tells a link that a mismatch of the domains is about to end without an operator. */
export const IS_JOINING = Symbol.for("concordat.isJoining");
