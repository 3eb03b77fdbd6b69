import type { Entry } from "../api/entry.js";
import { compareInOrder, type OrderPosition } from "./order-position.js";
import type { ParsedQuery } from "./parsed-query.js";

interface Positioned {
  readonly position: OrderPosition;
}

export interface Match extends Positioned {
  readonly entry: Entry;
}

export interface MatchPage<T = Match> {
  readonly matches: readonly T[];
  /** The position after which the next page starts, or `undefined` on the last page. */
  readonly reached: OrderPosition | undefined;
}

export const NO_MATCHES: MatchPage = { matches: [], reached: undefined };

/** Returns one page from a complete list of matches. */
export const pageOfMatches = <T extends Positioned>(
  matches: readonly T[],
  query: ParsedQuery,
  limit = query.limit ?? Number.POSITIVE_INFINITY,
): MatchPage<T> => {
  const { after } = query;
  const behind = matches
    .filter(({ position }) => after === undefined || compareInOrder(position, after, query) > 0)
    .sort((left, right) => compareInOrder(left.position, right.position, query));
  const page = behind.slice(0, limit);
  return { matches: page, reached: page.length < behind.length ? page.at(-1)?.position : undefined };
};

/** Merges two pages of the same query. They may have entries in common. */
export const mergePages = (one: MatchPage, other: MatchPage, query: ParsedQuery): MatchPage => {
  const compare = (left: OrderPosition, right: OrderPosition): number => compareInOrder(left, right, query);
  const [end] = [one.reached ?? [], other.reached ?? []].flat().sort(compare);
  const all = new Map([...one.matches, ...other.matches].map((match) => [match.entry.uuid, match]));
  // Matches beyond the end of this page belong to the next page.
  const here = [...all.values()].filter(({ position }) => end === undefined || compare(position, end) <= 0);
  const { matches, reached } = pageOfMatches(here, query);
  return { matches, reached: reached ?? end };
};

/** Collects one page from matches that arrive in any order. At most about two pages of matches are kept in memory. */
export class BestPositions<T extends Positioned> {
  #kept: T[] = [];
  /** Set once there are enough matches. A match after this position cannot be on the page. */
  #last: OrderPosition | undefined;
  readonly #limit: number;

  constructor(private readonly query: ParsedQuery) {
    this.#limit = query.limit ?? Number.POSITIVE_INFINITY;
  }

  add(match: T): void {
    if (this.#last && compareInOrder(match.position, this.#last, this.query) > 0) return;
    if (this.#kept.push(match) > 2 * (this.#limit + 1)) this.end();
  }

  /** Returns the position at which the scan can stop, or `undefined` if there are not enough matches yet. */
  end(): OrderPosition | undefined {
    // Request one extra match to determine whether there is another page.
    const { matches } = pageOfMatches(this.#kept, this.query, this.#limit + 1);
    this.#kept = [...matches];
    this.#last = matches[this.#limit]?.position;
    return this.#last;
  }

  page(): MatchPage<T> {
    return pageOfMatches(this.#kept, this.query);
  }
}
