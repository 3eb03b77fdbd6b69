// The layout of LMDB's pages. No other module knows an offset in the file. The functions accept arbitrary bytes.
import { pointerBytes } from "@concordat/storage/operating-system";

/** The page sizes that LMDB uses, most common first. */
export const PAGE_SIZES = [4_096, 16_384, 8_192, 32_768, 65_536];

/** A file starts with two meta pages. Transaction `n` writes meta page `n % 2`. */
export const META_PAGES = 2;
/** The used part of a meta page. */
export const META_BYTES = 168;
export const DATA_VERSION = 2;
const MAGIC = 0xbeefc0de;

/** The offsets in a meta page for each pointer size. `pageCounts` has three counts for each of the two trees. */
const SIGNATURES = {
  8: { magic: 24, version: 28, pageBytes: 48, pageCounts: [56, 64, 72, 104, 112, 120] },
  4: { magic: 16, version: 20, pageBytes: 32, pageCounts: [40, 44, 48, 68, 72, 76] },
};

/** The part of a meta page that identifies the file. */
export interface Signature {
  readonly version: number;
  readonly pageBytes: number;
  readonly pagesInUse: number;
}

/** Returns `undefined` unless `page` is a meta page from a process whose pointers have `wordBytes` bytes. */
export const parseSignature = (page: Buffer, wordBytes: 4 | 8): Signature | undefined => {
  const { magic, version, pageBytes, pageCounts } = SIGNATURES[wordBytes];
  if (page.readUInt32LE(magic) !== MAGIC) return undefined;
  const counts = pageCounts.map((at) => (wordBytes === 8 ? wordAt(page, at) : page.readUInt32LE(at)));
  return {
    version: page.readUInt32LE(version),
    pageBytes: page.readUInt32LE(pageBytes),
    pagesInUse: counts.reduce((sum, count) => sum + count, META_PAGES),
  };
};

/** Returns whether the rest of this module describes the files of this process. */
export const isLayoutKnown = (): boolean => pointerBytes() === 8;

const WORD_BYTES = 8;
const PAGE = { number: 0, transaction: 8, flags: 18, lower: 20, upper: 22, overflowPages: 20, body: 24 };
const META = { address: 32, freeTree: 48, mainTree: 96, lastPage: 144, transaction: 152 };
const TREE = { flags: 4, depth: 6, rows: 32, root: 40 };
const NODE = { size: 0, flags: 4, keyBytes: 6, key: 8 };
const OVERFLOW_LINK = { page: 0, pages: 16, bytes: 24 };
const OVERFLOW_NODE_FLAG = 1;
const NO_PAGE = -1;

const PAGE_FLAGS = { branch: 1, leaf: 2, overflow: 4, meta: 8 };
/** LMDB uses the upper bits only in memory, but does not always clear them. */
const PAGE_TYPE_MASK = 0xff;

const wordAt = (bytes: Buffer, at: number): number => bytes.readUInt32LE(at) + bytes.readInt32LE(at + 4) * 2 ** 32;

/** Returns whether `page` has the header of page `number`, and the given type. */
export const isPage = (page: Buffer, number: number, type: keyof typeof PAGE_FLAGS): boolean =>
  wordAt(page, PAGE.number) === number && (page.readUInt16LE(PAGE.flags) & PAGE_TYPE_MASK) === PAGE_FLAGS[type];

/** Returns the ID of the transaction that wrote a branch, leaf or overflow page. */
export const transactionOfPage = (page: Buffer): number => wordAt(page, PAGE.transaction);

export interface Tree {
  /** The root page, or `undefined` for an empty tree. */
  readonly root: number | undefined;
  readonly depth: number;
  readonly rows: number;
  readonly flags: number;
}

/** The state of the file after one transaction. */
export interface Meta {
  readonly transaction: number;
  readonly lastPage: number;
  readonly main: Tree;
  /** The tree whose values list the free pages. */
  readonly free: Tree;
}

/** Parses meta page `number`. Returns `undefined` if it is malformed. */
export const parseMeta = (page: Buffer, number: number): Meta | undefined => {
  const transaction = wordAt(page, META.transaction);
  const [main, free] = [treeAt(page, META.mainTree), treeAt(page, META.freeTree)];
  const isValid =
    isPage(page, number, "meta") &&
    wordAt(page, META.address) === 0 &&
    main.flags === 0 &&
    (transaction === 0 || transaction % META_PAGES === number);
  return isValid ? { transaction, lastPage: wordAt(page, META.lastPage), main, free } : undefined;
};

const treeAt = (page: Buffer, at: number): Tree => {
  const root = wordAt(page, at + TREE.root);
  return {
    root: root === NO_PAGE ? undefined : root,
    depth: page.readUInt16LE(at + TREE.depth),
    rows: wordAt(page, at + TREE.rows),
    flags: page.readUInt16LE(at + TREE.flags),
  };
};

/** A row in a leaf, or a child in a branch. The key of a branch's first child has no meaning. */
export interface PageNode {
  readonly key: Uint8Array;
  /** The value, or the link to its overflow pages. It is empty in a branch. */
  readonly value: Uint8Array;
  /** The length of a row's value, or the page number of a child. */
  readonly size: number;
  readonly hasOverflow: boolean;
}

/** Returns the nodes of a branch or leaf as views of `page`, or `undefined` if the page is malformed. */
export const parseNodes = (page: Buffer, type: "branch" | "leaf"): PageNode[] | undefined => {
  const [lower, upper] = [page.readUInt16LE(PAGE.lower), page.readUInt16LE(PAGE.upper)];
  let end = PAGE.body + upper;
  if (lower === 0 || lower % 2 !== 0 || lower > upper || end > page.length) return undefined;
  const nodeAt = nodeParser(page, type === "leaf");
  const nodes: PageNode[] = [];
  for (let at = 0; at < lower; at += 2) {
    const offset = page.readUInt16LE(PAGE.body + at);
    const node = offset < upper ? undefined : nodeAt(PAGE.body + offset);
    if (node === undefined) return undefined;
    nodes.push(node);
    end += (NODE.key + node.key.length + node.value.length + 1) & ~1;
  }
  // LMDB pads nodes to an even length and leaves no space between them, so a lost or resized node changes the sum.
  return end === page.length ? nodes : undefined;
};

/** Returns the nodes that the header of a malformed leaf still points to. Unlike candidates, they are not outdated. */
export const listedNodes = (page: Buffer): (PageNode | undefined)[] => {
  const [lower, upper] = [page.readUInt16LE(PAGE.lower), page.readUInt16LE(PAGE.upper)];
  if (lower > upper || PAGE.body + upper > page.length) return [];
  const nodeAt = nodeParser(page, true);
  return Array.from({ length: lower >> 1 }, (_, at) => {
    const offset = page.readUInt16LE(PAGE.body + 2 * at);
    return offset < upper ? undefined : nodeAt(PAGE.body + offset);
  });
};

/** Returns whether the header of a page states too few nodes. LMDB reads such a page without noticing the damage. */
export const hidesNodes = (page: Buffer, type: "branch" | "leaf"): boolean => {
  const copy = Buffer.from(page);
  const upper = Math.min(page.readUInt16LE(PAGE.upper), page.length);
  for (let lower = page.readUInt16LE(PAGE.lower) + 1; lower <= upper; lower += 1) {
    copy.writeUInt16LE(lower, PAGE.lower);
    if (parseNodes(copy, type)) return true;
  }
  return false;
};

/**
 * Returns everything in a malformed leaf that could be a row. Only checksums can tell which candidates are real. Rows
 * come before any older versions of them, which can remain in the unused space near the start of the page.
 */
export const candidateNodes = (page: Buffer): PageNode[] => {
  const nodeAt = nodeParser(page, true);
  return Array.from({ length: page.length / 2 }, (_, at) => nodeAt(page.length - 2 * at) ?? []).flat();
};

const nodeParser = (page: Buffer, isLeaf: boolean): ((at: number) => PageNode | undefined) => {
  const { buffer, byteOffset, length } = page;
  const view = new DataView(buffer, byteOffset, length);
  return (at) => {
    const keyAt = at + NODE.key;
    if (keyAt > length) return undefined;
    const size = view.getUint32(at + NODE.size, true);
    const flags = view.getUint16(at + NODE.flags, true);
    const keyBytes = view.getUint16(at + NODE.keyBytes, true);
    if (isLeaf && (keyBytes === 0 || flags > OVERFLOW_NODE_FLAG)) return undefined;
    const hasOverflow = isLeaf && flags === OVERFLOW_NODE_FLAG;
    const inlineBytes = isLeaf ? size : 0;
    const valueBytes = hasOverflow ? OVERFLOW_LINK.bytes : inlineBytes;
    if (keyAt + keyBytes + valueBytes > length) return undefined;
    return {
      key: new Uint8Array(buffer, byteOffset + keyAt, keyBytes),
      value: new Uint8Array(buffer, byteOffset + keyAt + keyBytes, valueBytes),
      // A branch keeps the upper bits of the page number in the flags.
      size: isLeaf ? size : size + flags * 2 ** 32,
      hasOverflow,
    };
  };
};

/** Consecutive pages. */
export interface Extent {
  readonly first: number;
  readonly count: number;
}

/** Returns the pages that hold the value of a node with `hasOverflow`. */
export const overflowExtentOf = ({ value }: PageNode): Extent => {
  const link = Buffer.from(value);
  return { first: wordAt(link, OVERFLOW_LINK.page), count: wordAt(link, OVERFLOW_LINK.pages) };
};

/** Returns whether `page` is the first page of the overflow pages `extent`. */
export const startsOverflow = (page: Buffer, { first, count }: Extent): boolean =>
  isPage(page, first, "overflow") && page.readUInt32LE(PAGE.overflowPages) === count;

/** Returns the value of `node` from its overflow pages, or `undefined` if it cannot fit into them. */
export const overflowValue = (pages: Buffer, { size }: PageNode): Uint8Array | undefined =>
  PAGE.body + size > pages.length ? undefined : new Uint8Array(pages.buffer, pages.byteOffset + PAGE.body, size);

/** Returns whether `key` has the form of a key in the free tree, which is a transaction ID up to `transactionMax`. */
export const isFreeListKey = (key: Uint8Array, transactionMax: number): boolean =>
  key.length === WORD_BYTES && Buffer.from(key).readBigUInt64LE() <= transactionMax;

/**
 * Parses a value of the free tree, or returns `undefined` if it is malformed. The value is a count followed by that
 * many words. A word is a page number. In a file of lmdb 3, it can also be zero for padding, or the negated length of
 * the extent that the next word starts.
 */
export const parseFreeList = (value: Uint8Array): Extent[] | undefined => {
  const list = Buffer.from(value.buffer, value.byteOffset, value.length);
  const words = list.length < WORD_BYTES ? -1 : wordAt(list, 0);
  if (words < 0 || (words + 1) * WORD_BYTES > list.length) return undefined;
  const extents: Extent[] = [];
  let count = 1;
  for (let at = 1; at <= words; at += 1) {
    const word = wordAt(list, at * WORD_BYTES);
    if (word > 0) extents.push({ first: word, count });
    count = word < 0 ? -word : 1;
  }
  return extents;
};

/**
 * Returns whether a well-formed value of the free tree lists single pages in descending order, as lmdb 2.9 requires.
 */
export const isOriginalFreeList = (value: Uint8Array): boolean => {
  const list = Buffer.from(value.buffer, value.byteOffset, value.length);
  let previous = Number.POSITIVE_INFINITY;
  for (let at = 1; at <= wordAt(list, 0); at += 1) {
    const word = wordAt(list, at * WORD_BYTES);
    if (word <= 0 || word >= previous) return false;
    previous = word;
  }
  return true;
};
