import type { Channel } from "@concordat/protocol";
import type { SiteOptions } from "./site.js";

/** `mutual-pull`: each side pulls from the other; `pull`: this node only pulls; `allow-pull`: it only supplies. */
export type PartnerType = "mutual-pull" | "pull" | "allow-pull";

export interface PartnerOptions {
  /** `repl://host:port`, or the name of a partner that calls; identifies it. */
  readonly origin: string;
  readonly type: PartnerType;
  /** Opens a connection with mutual authentication; rejects with a `ProtocolError`. Unused for `allow-pull`. */
  readonly connect: (signal: AbortSignal) => Promise<Channel>;
  /**
   * Refreshes from this partner when only that restores replication. Changes that only this node has are exported
   * first.
   */
  readonly automaticRefresh: boolean;
  /** Nobody can connect to this partner: it opens the connections, and `connect` waits for the next one. */
  readonly calls?: boolean | undefined;
  /** The partner holds only a part of the data. It learns that from this node, and needs no option itself. */
  readonly site?: SiteOptions | undefined;
  /** Earlier origins of a partner that has moved: it stays paused. */
  readonly formerOrigins?: readonly string[] | undefined;
}
