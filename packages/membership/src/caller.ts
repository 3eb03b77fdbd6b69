/**
 * Returns whether `origin` is the name of an outbound-only node (a "caller") instead of a `repl://host:port` address.
 * Such a node has no open port, and opens the connections for both directions of replication.
 */
export const isCaller = (origin: string | undefined): boolean => origin !== undefined && !origin.includes("://");

/** Returns whether other nodes can connect to a member. */
export const isReachable = ({ origin }: { readonly origin: string | undefined }): boolean =>
  origin !== undefined && !isCaller(origin);
