/** A call that a faulty storage is about to forward. */
export interface StorageCall {
  readonly operation: StorageOperation;
  readonly database: string;
  /** The number of earlier calls of this operation, across all databases. */
  readonly index: number;
}

/**
 * The operations into which a fault plan can inject failures. `get_many` covers reads from both stores and snapshots.
 */
export type StorageOperation = "open_store" | "make_current" | "drop" | "get_many" | "snapshot" | "scan" | "commit";

/** A failure to inject into a storage call. */
export type Fault =
  /** The call rejects with `code` and has no effect. Later calls work normally. */
  | { readonly kind: "error"; readonly code: "store_full" | "store_io" }
  /**
   * The power fails during the call. If `applied` is set, the call and all earlier pending commits take effect.
   * Otherwise none of them do. Either way, they and all later calls reject with `store_io`.
   */
  | { readonly kind: "power_loss"; readonly applied: boolean };

/** Decides whether a call fails. It is called once per call, in order, and should be deterministic. */
export type FaultPlan = (call: StorageCall) => Fault | undefined;
