import { pointerBytes } from "@concordat/storage/operating-system";
import {
  isPage,
  META_BYTES,
  META_PAGES,
  type Meta,
  overflowExtentOf,
  overflowValue,
  PAGE_SIZES,
  type PageNode,
  parseMeta,
  parseSignature,
  startsOverflow,
  transactionOfPage,
} from "./page-layout.js";
import type { SectorFile } from "./sector-file.js";

/** LMDB does not write pages that one transaction allocates and frees, so the last pages can lie beyond the file. */
const UNWRITTEN_PAGES_MAX = 2 ** 22;

/** The number of pages whose headers reveal the page size if the second meta page is lost. */
const SAMPLE_PAGES = 64;

/** The pages of an LMDB file, read without LMDB. */
export class PageFile {
  readonly pageBytes: number;
  #pageCount = 0;

  constructor(private readonly file: SectorFile) {
    this.pageBytes = pageBytesOf(file);
  }

  /** The length of the file when the meta pages were last read. */
  get pageCount(): number {
    return this.#pageCount;
  }

  /** Reads `count` pages. A page outside the file consists of zeros. */
  read(number: number, count = 1): Buffer {
    if (number < 0 || number + count > this.#pageCount) return Buffer.alloc(this.pageBytes);
    return this.file.read(number * this.pageBytes, count * this.pageBytes);
  }

  /** Returns the meta pages that agree with their root pages, newest first. A transaction may be in progress. */
  intactMetas(): Meta[] {
    const readMetas = (): Buffer[] => [0, this.pageBytes].map((at) => this.file.read(at, META_BYTES));
    for (;;) {
      const pages = readMetas();
      this.#pageCount = Math.ceil(this.file.size() / this.pageBytes);
      const metas = pages
        .flatMap((page, number) => parseMeta(page, number) ?? [])
        .filter((meta) => this.#isIntact(meta));
      if (this.file.hasUnreadableBlocks || Buffer.concat(pages).equals(Buffer.concat(readMetas())))
        return metas.sort((one, other) => other.transaction - one.transaction);
    }
  }

  /**
   * Returns the newest meta page, or `undefined` if either meta page is damaged. With a wrong transaction ID in either
   * page, LMDB would silently use the previous state.
   */
  newestMeta(): Meta | undefined {
    const [newest, previous] = this.intactMetas();
    if (newest === undefined || previous === undefined) return undefined;
    const isNext = previous.transaction === Math.max(newest.transaction - 1, 0);
    return isNext && newest.free.flags === previous.free.flags ? newest : undefined;
  }

  /**
   * Returns the stored value of a row, or `undefined` if its overflow pages are malformed or have been reused.
   *
   * @param transaction The transaction that wrote the row's leaf.
   */
  valueOf(node: PageNode, transaction: number): Uint8Array | undefined {
    if (!node.hasOverflow) return node.value;
    const extent = overflowExtentOf(node);
    const first = this.read(extent.first);
    if (!startsOverflow(first, extent) || transactionOfPage(first) > transaction) return undefined;
    return overflowValue(extent.count === 1 ? first : this.read(extent.first, extent.count), node);
  }

  #isIntact({ transaction, lastPage, main, free }: Meta): boolean {
    if (lastPage < META_PAGES - 1 || lastPage > this.#pageCount + UNWRITTEN_PAGES_MAX) return false;
    if ([main, free].some(({ root = 0 }) => root < 0 || root > lastPage)) return false;
    if (main.root === undefined) return true;
    // Every transaction writes the root. A root that is itself damaged says nothing about the meta page.
    const root = this.read(main.root);
    const isRoot = isPage(root, main.root, "branch") || isPage(root, main.root, "leaf");
    return !isRoot || transactionOfPage(root) === transaction;
  }
}

/** Finds the page size from the position of pages, because the size that the first page states may be damaged. */
const pageBytesOf = (file: SectorFile): number => {
  const hasMeta = (pageBytes: number): boolean =>
    parseSignature(file.read(pageBytes, META_BYTES), pointerBytes())?.pageBytes === pageBytes;
  const hasLeaf = (pageBytes: number): boolean =>
    Array.from({ length: SAMPLE_PAGES }, (_, at) => META_PAGES + at).some((number) =>
      isPage(file.read(number * pageBytes, META_BYTES), number, "leaf"),
    );
  return PAGE_SIZES.find(hasMeta) ?? PAGE_SIZES.find(hasLeaf) ?? (PAGE_SIZES[0] as number);
};
