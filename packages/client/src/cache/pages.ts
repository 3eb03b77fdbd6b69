import { ClientError } from "../api/client-error.js";
import type { CacheLimits } from "../api/client-storage.js";

/** The start of the key of each page. */
export const PAGES = "~";

export const CACHE_LIMITS: CacheLimits = {
  // Each changed entry rewrites one page, whereas each page of a scan costs a request to the storage.
  pageLength: 12_000,
  keptLengthMax: 2_000_000,
  // A smaller kind is loaded faster than its indexes are written.
  indexedCountMin: 1_000,
  // This many entries take about 30 MB.
  loadedCountMax: 30_000,
  batchCount: 128,
  runCount: 20_000,
  // Live queries start again after this many changes anyway.
  listedCountMax: 500,
};

/** Refers to a page. `count` is the number of keys below the page, and a leaf has the height 0. */
export type PageRef = readonly [key: string, count: number, height: number, checksum: number];

/** The error for a page that is damaged, or that was removed some time after a newer page had replaced it. */
export class LostPage extends ClientError {
  constructor() {
    super("storage_failed", "The entries that this call was reading are no longer stored on this device. Try again.");
  }
}

interface Page {
  readonly lines: readonly string[];
  readonly length: number;
}

/** Reads pages, and keeps the most recently used ones. A page never changes, so no copy is ever out of date. */
export class Pages {
  readonly #kept = new Map<string, Page>();
  #keptLength = 0;

  constructor(
    private readonly read: (keys: readonly string[]) => Promise<ReadonlyMap<string, string>>,
    readonly limits: CacheLimits,
  ) {}

  /**
   * Returns the lines of each page, with at most one read from the storage.
   *
   * @param isScan whether the pages are unlikely to be needed again, and so must not displace other pages.
   * @throws LostPage
   */
  async load(refs: readonly PageRef[], isScan = false): Promise<(readonly string[])[]> {
    const found = new Map(refs.map(([key]) => [key, this.#kept.get(key)]));
    const missing = [...found.keys()].filter((key) => !found.get(key));
    const texts = missing.length > 0 ? await this.read(missing) : undefined;
    const pages = refs.map((ref) => {
      const page = found.get(ref[0]) ?? parsePage(ref, texts?.get(ref[0]));
      found.set(ref[0], page);
      return page.lines;
    });
    if (!isScan) for (const [key, page] of found) this.#keep(key, page as Page);
    return pages;
  }

  /** Keeps pages that are about to be stored, so that their first reader need not load and verify them. */
  keepWritten(texts: ReadonlyMap<string, string>): void {
    for (const [key, text] of texts) this.#keep(key, pageOf(text));
  }

  clear(): void {
    this.#kept.clear();
    this.#keptLength = 0;
  }

  #keep(key: string, page: Page): void {
    if (!this.#kept.delete(key)) this.#keptLength += page.length;
    this.#kept.set(key, page);
    for (const [oldest, { length }] of this.#kept) {
      if (this.#keptLength <= this.limits.keptLengthMax) return;
      this.#kept.delete(oldest);
      this.#keptLength -= length;
    }
  }
}

export const isIntact = (ref: PageRef, text: string | undefined): text is string =>
  typeof text === "string" && checksumOf(text) === ref[3];

const parsePage = (ref: PageRef, text: string | undefined): Page => {
  if (!isIntact(ref, text)) throw new LostPage();
  return pageOf(text);
};

const pageOf = (text: string): Page => ({ lines: text.split("\n"), length: text.length });

/** Computes the FNV-1a hash of a string's code units. */
export const checksumOf = (text: string): number => {
  let hash = 0x811c_9dc5 | 0;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x0100_0193);
  return hash;
};
