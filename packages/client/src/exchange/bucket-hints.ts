import { HINT_LENGTH, hintSums, sumAt, type Versioned } from "../api/bucket-sums.js";
import type { BucketHint, SyncResponse } from "../api/messages.js";
import { keyOfPart } from "../api/part-tags.js";

/** The sub-buckets of a part that differed from the server's when it gave its hint. */
export interface Suspects {
  /** The number of buckets. The sub-buckets help only together with the sums of that many buckets. */
  readonly count: number;
  readonly subCount: number;
  readonly indexes: readonly number[];
}

/** Keeps the server's hints until the download ends. They are not stored, because a server repeats a lost hint. */
export class BucketHints {
  readonly #byPart = new Map<string, BucketHint | Suspects>();

  observeResponse({ hints = [], more }: SyncResponse): void {
    if (!more) this.#byPart.clear();
    for (const [area, kind, hint] of hints) this.#byPart.set(keyOfPart([area, kind]), hint);
  }

  /** @param entries the client's entries after the part's cursor. */
  suspectsOf(key: string, entries: readonly Versioned[]): Suspects | undefined {
    const known = this.#byPart.get(key);
    if (known === undefined || "indexes" in known) return known;
    const { buckets, count, splits, sums } = known;
    const own = hintSums(entries, known);
    const indexes: number[] = [];
    for (let at = 0; at < buckets.length * splits; at += 1)
      if (sumAt(own, at, HINT_LENGTH) !== sumAt(sums, at, HINT_LENGTH))
        indexes.push((buckets[Math.floor(at / splits)] as number) + (at % splits) * count);
    const suspects = { count, subCount: count * splits, indexes };
    this.#byPart.set(key, suspects);
    return suspects;
  }
}
