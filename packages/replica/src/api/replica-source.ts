/** A function that returns a replica, and opens it if necessary. `sharedReplica` returns such a function. */
export interface ReplicaSource<R> {
  (): Promise<R>;
  /** Aborts when the process starts to shut down. Long polls and change feeds then end. */
  readonly stopping?: AbortSignal | undefined;
}
