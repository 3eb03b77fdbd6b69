import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type FaultPlan, faultyStorage, memoryStorage, type Storage } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import type { Crash } from "./party.js";
import { turns } from "./test-clock.js";

/** An operator's new database needs far fewer turns of the event loop than a few slow commits take. */
const SLOW_COMMIT_TURNS = 20;

/** The storage of one node, which outlives its process. It counts commits, and can lose power during one. */
export class NodeDisk {
  /** Grows whenever the stored data may have changed. */
  revision = 0;
  crash: Crash | undefined;
  hasCrashed = false;
  readonly #directory: string | undefined;
  readonly #memory = memoryStorage();
  readonly #pending = new Set<Promise<unknown>>();
  #opened: Storage | undefined;
  #storeCount = 0;
  /** How many of the first stores commit slowly. */
  #slowCount = 0;

  /** @param mayCrash adds fault injection, which hides the adapter's fast paths from the replica. */
  constructor(
    usesLmdb: boolean,
    private readonly mayCrash: boolean,
  ) {
    this.#directory = usesLmdb ? mkdtempSync(join(tmpdir(), "concordat-application-")) : undefined;
  }

  get isBusy(): boolean {
    return this.#pending.size > 0;
  }

  /** Returns the storage for a new process. */
  mount(): Storage {
    const inner = this.#directory === undefined ? this.#memory : lmdbStorage(this.#directory);
    this.#opened = inner;
    this.hasCrashed = false;
    return this.#watch(this.mayCrash ? faultyStorage(inner, this.#faultOf) : inner);
  }

  /** Releases the storage, which a crashed replica may not have done. */
  async unmount(): Promise<void> {
    await this.#opened?.close();
  }

  /** Waits until the replica has stopped committing, so that a slow disk does not change the order of events. */
  async idle(): Promise<void> {
    for (let seen = -1; seen !== this.revision; await turns(1)) {
      seen = this.revision;
      await Promise.allSettled(this.#pending);
    }
  }

  /** Slows down the commits to the current database during `work`. A new database is written at full speed. */
  async slowDown<T>(work: () => Promise<T>): Promise<T> {
    this.#slowCount = this.#storeCount;
    return work().finally(() => {
      this.#slowCount = 0;
    });
  }

  erase(): void {
    if (this.#directory !== undefined) rmSync(this.#directory, { recursive: true, force: true });
  }

  readonly #faultOf: FaultPlan = ({ operation }) => {
    const { crash } = this;
    if (operation !== "commit" || crash === undefined) return undefined;
    crash.commitsBefore -= 1;
    if (crash.commitsBefore >= 0) return undefined;
    this.hasCrashed = true;
    return { kind: "power_loss", applied: crash.isDurable };
  };

  /** Returns a storage that reports its changes. Its stores are the adapter's own, so they keep their fast paths. */
  #watch(storage: Storage): Storage {
    return {
      marker: storage.marker,
      open: () => storage.open(),
      names: () => storage.names(),
      makeCurrent: (name) => this.#track(storage.makeCurrent(name)),
      drop: (name) => this.#track(storage.drop(name)),
      close: () => storage.close(),
      openStore: async (name) => {
        const store = await this.#track(storage.openStore(name));
        const commit = store.commit.bind(store);
        const position = this.#storeCount++;
        store.commit = (batch) =>
          this.#track(position < this.#slowCount ? turns(SLOW_COMMIT_TURNS).then(() => commit(batch)) : commit(batch));
        return store;
      },
    };
  }

  #track<T>(change: Promise<T>): Promise<T> {
    const end = (): void => {
      this.#pending.delete(change);
      this.revision += 1;
    };
    this.revision += 1;
    this.#pending.add(change);
    change.then(end, end);
    return change;
  }
}
