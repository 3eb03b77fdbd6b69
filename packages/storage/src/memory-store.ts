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
    return new TreeSnapshot(this.database.tree, () => this.#assertOpen());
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
