import { type Bytes, OrderedTree } from "./ordered-tree.js";
import type { KeyRange, Operation } from "./store.js";

/**
 * An `OrderedTree` that stores small rows as strings. A 17-byte value takes 230 bytes of memory as a typed array, but
 * only 40 bytes as a string.
 */
export class PackedTree {
  static readonly empty = /* @__PURE__ */ new PackedTree(OrderedTree.emptyOfTexts);

  private constructor(private readonly tree: OrderedTree<string, Bytes>) {}

  /** Returns the value of `key`. A large value is returned without being copied. */
  get(key: Uint8Array): Uint8Array | undefined {
    const value = this.tree.get(textOf(key));
    return value === undefined ? undefined : bytesOf(value);
  }

  /** Returns a tree with `operations` applied. Large values are not copied, so do not modify them. */
  with(operations: readonly Operation[]): PackedTree {
    const packed = operations.map(({ key, value }) => ({ key: textOf(key), value: value && packedValue(value) }));
    return new PackedTree(this.tree.with(packed));
  }

  scan({ from, to, reverse }: KeyRange, visit: (key: Uint8Array, value: Uint8Array) => boolean): void {
    const range = { from: textOf(from), to: to && textOf(to), reverse };
    this.tree.scan(range, (key, value) => visit(bytesOf(key), bytesOf(value)));
  }
}

/** Up to this size, V8 stores a typed array's bytes on its own heap, just as it does for a string. */
const SMALL_BYTES_MAX = 64;

const packedValue = (value: Uint8Array): Bytes => (value.length > SMALL_BYTES_MAX ? value : textOf(value));

const textOf = (bytes: Uint8Array): string => String.fromCharCode(...bytes);

const bytesOf = (packed: Bytes): Uint8Array => {
  if (typeof packed !== "string") return packed;
  const bytes = new Uint8Array(packed.length);
  for (let at = 0; at < packed.length; at += 1) bytes[at] = packed.charCodeAt(at);
  return bytes;
};
