import { AsyncLocalStorage } from "node:async_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { openReplica, type Replica, ReplicaError } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { onAbort } from "@concordat/replica/portable";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { checkBuildOutput } from "@concordat/storage-lmdb/internal";
import type { EmbeddedNode } from "./admin.js";
import { parseBackup, type SharedReplicaOptions } from "./shared-options.js";
import { leaveNetwork, watchStopSignals } from "./shutdown.js";

const LOCK_TIMEOUT_MS = 30_000;
const LOCK_RETRY_MS = 200;

/** Owns the replica of one directory, for all copies of the package in a process. */
export class DirectoryOwner {
  readonly #stopping = new AbortController();
  readonly stopping: AbortSignal = this.#stopping.signal;
  /** Resolves when the replica is open and `onOpen` has finished. It is `undefined` while the replica is closed. */
  #ready: Promise<Replica> | undefined;
  /** The replica that was opened last. It may be closing or closed. */
  #latest: Replica | undefined;
  #node: EmbeddedNode | undefined;
  /** The options whose schema the replica has, once `applied` has resolved. */
  #declared: { readonly options: SharedReplicaOptions; readonly applied?: Promise<void> } | undefined;
  /** Identifies the calls from inside `onOpen`, which would otherwise wait for themselves. */
  #insideOnOpen: AsyncLocalStorage<Replica> | undefined;

  constructor(
    private readonly directory: string,
    /** The options of the latest call of `sharedReplica`. */
    public options: SharedReplicaOptions,
  ) {}

  async get(): Promise<Replica> {
    const unfinished = this.#insideOnOpen?.getStore();
    if (unfinished) return unfinished;
    this.#ready ??= this.#open().catch((error: unknown) => {
      this.#ready = undefined;
      throw error;
    });
    const replica = await this.#ready;
    if (this.#declared?.options === this.options && this.#declared.applied === undefined) return replica;
    // A schema change waits for the running transaction, so a transaction leaves the change to the next caller.
    if (!internalsOf(replica).isInTransaction()) await this.#redeclare(replica);
    return replica;
  }

  async close(): Promise<void> {
    if (!this.#insideOnOpen?.getStore()) await this.#ready?.catch(() => undefined);
    await this.#latest?.close();
    await this.#node?.stopBackups();
  }

  /** Opens the replica if necessary, and passes a request to the daemon's routes. */
  async fetch(request: Request): Promise<Response> {
    await this.get();
    return (this.#node as EmbeddedNode).fetch(request);
  }

  /** Applies the latest schema. Concurrent callers share one change, and a change that fails is tried again. */
  async #redeclare(replica: Replica): Promise<void> {
    const { options } = this;
    if (this.#declared?.options !== options)
      this.#declared = { options, applied: internalsOf(replica).redeclare(options) };
    const change = this.#declared;
    try {
      await change.applied;
      if (this.#declared === change) this.#declared = { options };
    } catch (error) {
      if (this.#declared === change) this.#declared = undefined;
      throw error;
    }
  }

  async #open(): Promise<Replica> {
    const problem = checkBuildOutput(this.directory);
    if (problem !== undefined) throw new ReplicaError("invalid_argument", problem);
    await this.#closeLatest();
    const stopWatching = watchStopSignals(() => this.#stopping.abort());
    try {
      const replica = await this.#prepare();
      const { closing } = internalsOf(replica);
      closing.throwIfAborted();
      const forgetStop = onAbort(this.stopping, () => {
        void this.#node?.stopBackups();
        // This fails only if the replica has been closed in the meantime, which also ends replication.
        leaveNetwork(replica).catch(() => undefined);
      });
      onAbort(closing, () => {
        this.#ready = undefined;
        forgetStop();
        stopWatching();
      });
      return replica;
    } catch (error) {
      stopWatching();
      await this.#closeLatest();
      throw error;
    }
  }

  /** Waits until the previous replica has released the directory. Its errors do not concern the next replica. */
  async #closeLatest(): Promise<void> {
    await this.#latest?.close().catch(() => undefined);
  }

  /** Opens the replica, runs `onOpen`, and then admits commands and starts the backups. */
  async #prepare(): Promise<Replica> {
    const { directory, options } = this;
    const { admin = true, backup, directory: _, lockTimeoutMs, onOpen, storage = lmdbStorage, ...rest } = options;
    const prepared = await (await import("./admin.js")).prepareNode(directory, rest.log);
    const onDiscard = rest.onDiscard ?? (admin ? prepared.onDiscard : undefined);
    const replica = await this.#retryWhileLocked(
      () => openReplica({ ...rest, log: prepared.log, onDiscard, storage: prepared.watch(storage(directory)) }),
      lockTimeoutMs,
    );
    this.#latest = replica;
    const node = await prepared.attach(replica, backup && parseBackup(backup));
    this.#node = node;
    this.#declared = { options };
    this.#insideOnOpen = new AsyncLocalStorage();
    try {
      if (onOpen) await this.#insideOnOpen.run(replica, onOpen, replica);
    } finally {
      // While it is enabled, it slows down every promise in the process.
      this.#insideOnOpen.disable();
      this.#insideOnOpen = undefined;
    }
    if (admin) await node.listen();
    if (backup) node.startBackups();
    return replica;
  }

  async #retryWhileLocked(open: () => Promise<Replica>, timeoutMs = LOCK_TIMEOUT_MS): Promise<Replica> {
    const endMs = performance.now() + timeoutMs;
    for (;;) {
      try {
        return await open();
      } catch (error) {
        if (Object(error).code !== "storage_locked" || performance.now() >= endMs || this.stopping.aborted) throw error;
        await sleep(LOCK_RETRY_MS);
      }
    }
  }
}
