import { elementKey, UUID_BYTES } from "@concordat/crdt";
import type { Snapshot } from "@concordat/storage";
import type { Way } from "./candidates.js";
import { type Candidate, type CandidateSource, positionOf } from "./sorted-source.js";

/** All candidates from one access path. */
export interface Gathered {
  readonly way: Way;
  readonly candidates: readonly Candidate[];
}

/** The candidates that have been read from one source. */
interface Progress {
  readonly candidates: Candidate[];
  more: boolean;
}

/**
 * Collects the candidates from a query's access paths. An attempt with a higher limit continues where the previous
 * attempt stopped.
 */
export class Gatherer {
  readonly #progress = new Map<CandidateSource, Progress>();

  constructor(private readonly snapshot: Snapshot) {}

  /**
   * Returns the access path with the fewest candidates, or `undefined` if every path has more than `most` candidates.
   */
  async fewestOf(ways: readonly Way[], most: number): Promise<Gathered | undefined> {
    let best: Gathered | undefined;
    for (const way of ways) {
      if (way.size && (await way.size(this.snapshot)) > most) continue;
      const sources = way.compound ? [way.compound.source, way.compound.irregular] : [way.source];
      const read = await Promise.all(sources.map((source) => this.#read(source, most)));
      if (read.some(({ more }) => more)) continue;
      const candidates = ([] as Candidate[]).concat(...read.map((one) => one.candidates));
      if (best === undefined || candidates.length < best.candidates.length) best = { way, candidates };
    }
    return best?.way.isRange || best?.way.compound ? { ...best, candidates: eachOnce(best.candidates) } : best;
  }

  /** Reads up to `most` candidates. A single read from the store may return fewer rows than requested. */
  async #read(source: CandidateSource, most: number): Promise<Progress> {
    const progress = this.#progress.get(source) ?? { candidates: [], more: true };
    this.#progress.set(source, progress);
    const { candidates } = progress;
    while (progress.more && candidates.length < most) {
      const last = candidates.at(-1);
      const page = await source(this.snapshot, last && positionOf(last), false, most - candidates.length);
      for (const candidate of page.candidates) candidates.push(candidate);
      progress.more = page.more;
    }
    return progress;
  }
}

/** An index that is sorted by value lists an entry once for each of its values. */
const eachOnce = (candidates: readonly Candidate[]): Candidate[] => {
  const keys = new Map(candidates.map(({ key }) => [elementKey(key.subarray(-UUID_BYTES)), key]));
  return [...keys.values()].map((key) => ({ value: undefined, key }));
};
