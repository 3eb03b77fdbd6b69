import { compareKeys } from "./key-range.js";

/** A byte array, or a string with one character per byte, which uses less memory. */
export type Bytes = Uint8Array | string;

/** An `Operation` whose key and value have the types that the tree stores. */
export interface TreeOperation<K, V> {
  readonly key: K;
  readonly value: V | undefined;
}

export interface TreeRange<K> {
  readonly from: K;
  readonly to?: K | undefined;
  readonly reverse?: boolean | undefined;
}

/**
 * A persistent B+ tree: an edit returns a new tree that shares all unchanged nodes, so a snapshot is just a root. One
 * edit copies each node at most once, then changes the copy in place.
 *
 * Deletion drops empty nodes and does not rebalance. The height stays logarithmic in the number of insertions: Sen and
 * Tarjan, "Deletion without rebalancing in B-trees" (2009).
 */
export class OrderedTree<K extends Bytes = Uint8Array, V extends Bytes = Uint8Array> {
  static readonly empty = new OrderedTree({ edit: {}, keys: [], values: [] });
  /** The empty tree for string keys. */
  static readonly emptyOfTexts = new OrderedTree<string, Bytes>({ edit: {}, keys: [], values: [] });

  readonly #root: Node;

  private constructor(root: Node) {
    this.#root = root;
  }

  /** Returns the stored bytes, not a copy. */
  get(key: K): V | undefined {
    return lookUp(this.#root, key) as V | undefined;
  }

  /** Returns a tree with `operations` applied in order. Their keys and values are not copied, so do not modify them. */
  with(operations: readonly TreeOperation<K, V>[]): OrderedTree<K, V> {
    const edit: Edit = {};
    return new OrderedTree(operations.reduce((root, operation) => applyOperation(root, operation, edit), this.#root));
  }

  /** Passes the stored bytes of each row in `range` to `visit`, in order, until `visit` returns false. */
  scan(range: TreeRange<K>, visit: (key: K, value: V) => boolean): void {
    (range.reverse ? descend : ascend)(this.#root, range.from, range.to, visit as Visit);
  }
}

type Visit = (key: Bytes, value: Bytes) => boolean;

/** Identifies one edit. An edit may mutate the tree nodes that it created itself. */
type Edit = object;

interface Leaf {
  readonly edit: Edit;
  readonly keys: Bytes[];
  readonly values: Bytes[];
}

/** Child `i` holds the keys from `keys[i]` up to `keys[i + 1]`. Inserting a key below `keys[0]` updates `keys[0]`. */
interface Branch {
  readonly edit: Edit;
  readonly keys: Bytes[];
  readonly children: Node[];
}

type Node = Leaf | Branch;

/** Nodes of this size are cheap to copy, and a million rows still need only four or five levels. */
const NODE_KEYS_MAX = 32;

/** Compares two keys of the same type. Strings with one character per byte sort like their bytes. */
const compare = (left: Bytes, right: Bytes): number => {
  if (typeof left !== "string") return compareKeys(left, right as Uint8Array);
  return left < right ? -1 : left > right ? 1 : 0;
};

const isBranch = (node: Node): node is Branch => "children" in node;

const countBefore = (keys: readonly Bytes[], key: Bytes): number => {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const candidate = keys[middle];
    if (candidate !== undefined && compare(candidate, key) < 0) low = middle + 1;
    else high = middle;
  }
  return low;
};

const holds = (keys: readonly Bytes[], at: number, key: Bytes): boolean => {
  const found = keys[at];
  return found !== undefined && compare(found, key) === 0;
};

const childFor = (branch: Branch, key: Bytes): number => {
  // Find the last child whose smallest key is at most `key`. Keys below every child's range go to the first child.
  let low = 0;
  let high = branch.keys.length - 1;
  while (low < high) {
    const middle = (low + high + 1) >>> 1;
    if (compare(branch.keys[middle] as Bytes, key) <= 0) low = middle;
    else high = middle - 1;
  }
  return low;
};

const lookUp = (node: Node | undefined, key: Bytes): Bytes | undefined => {
  if (node === undefined) return undefined;
  if (isBranch(node)) return lookUp(node.children[childFor(node, key)], key);
  const at = countBefore(node.keys, key);
  return holds(node.keys, at, key) ? node.values[at] : undefined;
};

const owned = (node: Node, edit: Edit): Node => {
  if (node.edit === edit) return node;
  if (isBranch(node)) return { edit, keys: [...node.keys], children: [...node.children] };
  return { edit, keys: [...node.keys], values: [...node.values] };
};

const applyOperation = (root: Node, { key, value }: TreeOperation<Bytes, Bytes>, edit: Edit): Node => {
  if (value === undefined) {
    if (lookUp(root, key) === undefined) return root;
    const trimmed = owned(root, edit);
    remove(trimmed, key, edit);
    return withoutSingleBranches(trimmed, edit);
  }
  const left = owned(root, edit);
  const right = put(left, key, value, edit);
  return right === undefined ? left : { edit, keys: [least(left), least(right)], children: [left, right] };
};

const least = (node: Node): Bytes => node.keys[0] ?? "";

/** Inserts a row into a node that this edit owns. If the node splits, returns its new right sibling. */
const put = (node: Node, key: Bytes, value: Bytes, edit: Edit): Node | undefined => {
  if (isBranch(node)) return putInBranch(node, key, value, edit);
  const at = countBefore(node.keys, key);
  if (!holds(node.keys, at, key)) {
    // Unlike `splice`, this allocates no array for the result.
    for (let from = node.keys.length - 1; from >= at; from -= 1) {
      node.keys[from + 1] = node.keys[from] as Bytes;
      node.values[from + 1] = node.values[from] as Bytes;
    }
  }
  node.keys[at] = key;
  node.values[at] = value;
  return split(node, edit);
};

const putInBranch = (branch: Branch, key: Bytes, value: Bytes, edit: Edit): Node | undefined => {
  const at = childFor(branch, key);
  if (at === 0 && compare(key, least(branch)) < 0) branch.keys[0] = key;
  const child = ownedChild(branch, at, edit);
  const right = child && put(child, key, value, edit);
  if (right === undefined) return undefined;
  branch.keys.splice(at + 1, 0, least(right));
  branch.children.splice(at + 1, 0, right);
  return split(branch, edit);
};

const ownedChild = (branch: Branch, at: number, edit: Edit): Node | undefined => {
  const child = branch.children[at];
  if (child === undefined || child.edit === edit) return child;
  const copy = owned(child, edit);
  branch.children[at] = copy;
  return copy;
};

const split = (node: Node, edit: Edit): Node | undefined => {
  if (node.keys.length <= NODE_KEYS_MAX) return undefined;
  const middle = node.keys.length >>> 1;
  const keys = cut(node.keys, middle);
  if (isBranch(node)) return { edit, keys, children: cut(node.children, middle) };
  return { edit, keys, values: cut(node.values, middle) };
};

/** Removes and returns the tail of `list`. With `splice`, the list would keep four times the capacity that it needs. */
const cut = <T>(list: T[], from: number): T[] => {
  const rest = list.slice(from);
  list.length = from;
  return rest;
};

/** Removes an existing key from a node that this edit owns. */
const remove = (node: Node, key: Bytes, edit: Edit): void => {
  if (!isBranch(node)) {
    const at = countBefore(node.keys, key);
    node.keys.splice(at, 1);
    node.values.splice(at, 1);
    return;
  }
  const at = childFor(node, key);
  const child = ownedChild(node, at, edit);
  if (child === undefined) return;
  remove(child, key, edit);
  if (child.keys.length > 0) return;
  node.keys.splice(at, 1);
  node.children.splice(at, 1);
};

const withoutSingleBranches = (root: Node, edit: Edit): Node => {
  if (!isBranch(root) || root.children.length > 1) return root;
  const only = root.children[0];
  return only === undefined ? { edit, keys: [], values: [] } : withoutSingleBranches(only, edit);
};

const ascend = (node: Node, from: Bytes, to: Bytes | undefined, visit: Visit): boolean => {
  if (isBranch(node)) {
    for (let at = childFor(node, from); at < node.children.length; at++) {
      const child = node.children[at];
      if (child !== undefined && !ascend(child, from, to, visit)) return false;
    }
    return true;
  }
  for (let at = countBefore(node.keys, from); at < node.keys.length; at++) {
    const key = node.keys[at];
    const value = node.values[at];
    if (key === undefined || value === undefined) return false;
    if (to !== undefined && compare(key, to) >= 0) return false;
    if (!visit(key, value)) return false;
  }
  return true;
};

const descend = (node: Node, from: Bytes, to: Bytes | undefined, visit: Visit): boolean => {
  if (isBranch(node)) {
    for (let at = to === undefined ? node.children.length - 1 : childFor(node, to); at >= 0; at--) {
      const child = node.children[at];
      if (child !== undefined && !descend(child, from, to, visit)) return false;
    }
    return true;
  }
  for (let at = (to === undefined ? node.keys.length : countBefore(node.keys, to)) - 1; at >= 0; at--) {
    const key = node.keys[at];
    const value = node.values[at];
    if (key === undefined || value === undefined) return false;
    if (compare(key, from) < 0) return false;
    if (!visit(key, value)) return false;
  }
  return true;
};
