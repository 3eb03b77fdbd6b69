import { base64Of, bytesOfBase64 } from "@concordat/replica/portable";
import { browser } from "./browser.js";
import { onPageEvents } from "./page-activity.js";

/** A write, and the revision that it replaces. */
export interface KeptWrite {
  readonly rows: ReadonlyMap<string, string | undefined>;
  readonly revision: string;
}

/**
 * Keeps the unfinished write of a page that is being destroyed. A busy Chromium sometimes drops such a page's
 * transaction even after `commit()`, whereas `localStorage` accepts a value synchronously. The next client that reads
 * the store repeats the write. Its compare-and-swap fails if the original has been stored.
 */
export class LastWrite {
  #unfinished: KeptWrite | undefined;
  #isDestroyed = false;
  #repeating: Promise<void> | undefined;
  readonly #key: string;

  /** @param onKept is called when another page has left a write behind. */
  constructor(name: string, onKept: () => void, closing: AbortSignal) {
    this.#key = `${name} last write`;
    const observe = (event: Event & { readonly persisted?: boolean; readonly key?: string }): void => {
      if (event.key === this.#key) onKept();
      // A page that can resume must keep nothing, because it would take a repeat for another tab's write.
      if (event.persisted !== false) return;
      this.#isDestroyed = true;
      this.#keep();
    };
    onPageEvents(["pagehide", "storage"], observe, closing);
  }

  /** Watches a write until `writing` settles, and returns its result. */
  async during<T>(write: KeptWrite, writing: Promise<T>): Promise<T> {
    this.#unfinished = write;
    if (this.#isDestroyed) this.#keep();
    try {
      return await writing;
    } finally {
      this.#unfinished = undefined;
    }
  }

  /** Passes a kept write to `store`, and then removes it. Returns `undefined` if there is nothing to wait for. */
  repeat(store: (write: KeptWrite) => Promise<unknown>): Promise<void> | undefined {
    const text = this.#repeating ? undefined : useLocalStorage((storage) => storage.getItem(this.#key));
    if (!text) return this.#repeating;
    const repeat = async (): Promise<void> => {
      const [revision, rows] = JSON.parse(text) as [string, [string, KeptValue][]];
      await store({ revision, rows: new Map(rows.map(([key, value]) => [key, decodeRow(value)])) });
    };
    // A write that cannot be stored must not block the reads, or outlast an erasing sign-out.
    this.#repeating = repeat()
      .catch(() => undefined)
      .then(() => {
        useLocalStorage((storage) => storage.getItem(this.#key) === text && storage.removeItem(this.#key));
        this.#repeating = undefined;
      });
    return this.#repeating;
  }

  #keep(): void {
    if (this.#unfinished === undefined) return;
    const { revision, rows } = this.#unfinished;
    const text = JSON.stringify([revision, [...rows].map(([key, value]) => [key, encodeRow(value)])]);
    useLocalStorage((storage) => storage.setItem(this.#key, text));
  }
}

/** A string, a removal, or bytes in base64. The rows of an encrypted store are bytes. */
type KeptValue = string | null | readonly [string];

const encodeRow = (value: string | Uint8Array | undefined): KeptValue =>
  typeof value === "object" ? [base64Of(value)] : (value ?? null);

const decodeRow = (value: KeptValue): string | undefined =>
  (Array.isArray(value) ? bytesOfBase64(value[0]) : (value ?? undefined)) as string | undefined;

/** Returns `undefined` if `localStorage` is missing, blocked or full. */
const useLocalStorage = <T>(use: (storage: NonNullable<typeof browser.localStorage>) => T): T | undefined => {
  try {
    return browser.document && browser.localStorage && use(browser.localStorage);
  } catch {
    return undefined;
  }
};
