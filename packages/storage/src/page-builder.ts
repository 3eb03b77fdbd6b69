import type { Page, PageLimits, Row } from "./store.js";

/** Collects the rows of one page up to its limits. It does not copy the bytes, so the adapter must copy them. */
export class PageBuilder {
  readonly #rows: Row[] = [];
  #bytes = 0;
  #more = false;

  constructor(private readonly limits: PageLimits) {}

  /**
   * Returns whether a row with `rowBytes` of key and value still fits. The first row always fits. Once a row does not
   * fit, the page's `more` flag is set.
   */
  takes(rowBytes: number): boolean {
    const fits = this.#rows.length < this.limits.rowsMax && this.#bytes + rowBytes <= this.limits.bytesMax;
    if (fits || this.#rows.length === 0) return true;
    this.#more = true;
    return false;
  }

  add(key: Uint8Array, value: Uint8Array): void {
    this.#rows.push({ key, value });
    this.#bytes += key.length + value.length;
  }

  page(): Page {
    return { rows: this.#rows, more: this.#more };
  }
}
