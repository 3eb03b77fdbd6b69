import { copyBatch } from "./batch-copy.js";
import { assertKeyLength } from "./key-length.js";
import type { PackedTree } from "./packed-tree.js";
import { StorageError } from "./storage-error.js";
import type { Batch, Snapshot, Store, StoreSupport, UseValue } from "./store.js";
import { TREE_KEY_BYTES_MAX, TreeSnapshot, valuesIn } from "./tree-snapshot.js";

/** A database's content, which outlives its store. */
export interface MemoryDatabase {
  tree: PackedTree;
}

export class MemoryStore implements Store {
  readonly supports: StoreSupport = { durable: false, keyBytesMax: TREE_KEY_BYTES_MAX };
  #closed = false;

  constructor(
    private readonly database: MemoryDatabase,
    private readonly onClose: () => void,
  ) {}

  async getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    this.#assertOpen();
    return valuesIn(this.database.tree, keys);
  }

  readNow<T>(key: Uint8Array, use: UseValue<T>): T {
    this.#assertOpen();
    assertKeyLength(key, TREE_KEY_BYTES_MAX);
    const value = this.database.tree.get(key);
    return use(value, value?.length ?? 0);
  }

  async snapshot(): Promise<Snapshot> {
    this.#assertOpen();
    return new TreeSnapshot(this.database.tree, () => this.#assertOpen(), createPacer());
  }

  async commit(batch: Batch): Promise<void> {
    this.#assertOpen();
    const { operations } = copyBatch(batch);
    for (const { key } of operations) assertKeyLength(key, TREE_KEY_BYTES_MAX);
    // Apply the commit asynchronously, as a disk would, to expose callers that read without awaiting it.
    await Promise.resolve();
    this.database.tree = this.database.tree.with(operations);
  }

  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    // Yield once, so that earlier commits are applied before the close resolves.
    await Promise.resolve();
    this.onClose();
  }

  #assertOpen(): void {
    if (this.#closed) throw new StorageError("store_closed", "The store is closed. Open it again.");
  }
}

/** The number of rows that a snapshot reads before it yields to the event loop. */
const ROWS_PER_TURN = 8_192;

/**
 * Returns a function that counts a snapshot's rows, and regularly yields to the event loop. A long scan would otherwise
 * starve timers and sockets. It counts rows instead of time, so that tests with little data stay deterministic.
 */
const createPacer = (): ((rowCount: number) => Promise<void> | undefined) => {
  let readCount = 0;
  return (rowCount) => {
    readCount += rowCount;
    if (readCount < ROWS_PER_TURN) return undefined;
    readCount = 0;
    return nextTurn();
  };
};

/** Resolves in a later task. It uses a message, because a test's fake timers would never resolve it. */
const nextTurn = (): Promise<void> =>
  new Promise((resolve) => {
    const { port1, port2 } = new MessageChannel();
    port1.addEventListener("message", () => {
      port1.close();
      resolve();
    });
    port1.start();
    port2.postMessage(undefined);
  });
