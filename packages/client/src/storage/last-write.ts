import { browser } from "./browser.js";
import { onPageEvents } from "./page-activity.js";

/** A write of strings, and the revision that it replaces. */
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
      const [revision, rows] = JSON.parse(text) as [string, [string, string | null][]];
      await store({ revision, rows: new Map(rows.map(([key, value]) => [key, value ?? undefined])) });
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
    const write = this.#unfinished;
    if (write) useLocalStorage((storage) => storage.setItem(this.#key, JSON.stringify([write.revision, [...write.rows]])));
  }
}

/** Returns `undefined` if `localStorage` is missing, blocked or full. */
const useLocalStorage = <T>(use: (storage: NonNullable<typeof browser.localStorage>) => T): T | undefined => {
  try {
    return browser.document && browser.localStorage && use(browser.localStorage);
  } catch {
    return undefined;
  }
};
