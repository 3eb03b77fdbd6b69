import { assertKeyLength } from "./key-length.js";
import type { OrderedTree } from "./ordered-tree.js";
import { PageBuilder } from "./page-builder.js";
import { StorageError } from "./storage-error.js";
import type { KeyRange, Page, PageLimits, Snapshot } from "./store.js";

/** The key size limit of the LMDB storage. The memory storage uses it too, so that both accept the same keys. */
export const TREE_KEY_BYTES_MAX = 1978;

/** The tree operations that a snapshot needs. */
interface ReadTree extends Pick<OrderedTree, "get"> {
  scan(range: KeyRange, visit: (key: Uint8Array, value: Uint8Array) => boolean): void;
}

/** A snapshot of an in-memory store, backed by an immutable tree. */
export class TreeSnapshot implements Snapshot {
  #tree: ReadTree | undefined;

  constructor(
    tree: ReadTree,
    /** Throws if the snapshot's store is closed. */
    private readonly assertStoreOpen: () => void,
    /** Receives the number of rows of each read. If it returns a promise, the read waits for that promise. */
    private readonly afterRead?: (rowCount: number) => Promise<void> | undefined,
  ) {
    this.#tree = tree;
  }

  async getMany(keys: readonly Uint8Array[]): Promise<(Uint8Array | undefined)[]> {
    const values = valuesIn(this.#openTree(), keys);
    const turn = this.afterRead?.(keys.length);
    if (turn) await turn;
    return values;
  }

  async scan(range: KeyRange, limits: PageLimits): Promise<Page> {
    const page = new PageBuilder(limits);
    this.#openTree().scan(range, (key, value) => {
      const taken = page.takes(key.length + value.length);
      if (taken) page.add(key.slice(), value.slice());
      return taken;
    });
    const result = page.page();
    const turn = this.afterRead?.(result.rows.length);
    if (turn) await turn;
    return result;
  }

  async close(): Promise<void> {
    this.#tree = undefined;
  }

  #openTree(): ReadTree {
    this.assertStoreOpen();
    if (this.#tree === undefined)
      throw new StorageError("store_closed", "The snapshot is closed. Take a new snapshot.");
    return this.#tree;
  }
}

/** Returns copies of the values of `keys`. Throws `key_length` for an invalid key. */
export const valuesIn = (tree: ReadTree, keys: readonly Uint8Array[]): (Uint8Array | undefined)[] =>
  keys.map((key) => {
    assertKeyLength(key, TREE_KEY_BYTES_MAX);
    return tree.get(key)?.slice();
  });
