import type { Uuid } from "@concordat/crdt";
import { decodedExactly, longSortKey } from "../constraint/ordered-value.js";
import type { Search } from "../read/search.js";
import { findCheaper, NO_MATCH, rankOfLine } from "../read/search-rank.js";
import type { SearchWord } from "../read/search-words.js";
import type { OrderPosition } from "./order-position.js";
import type { ParsedQuery } from "./parsed-query.js";

/** A part of a text index. The lines of all blocks are sorted by UUID. */
export interface TextBlock {
  /** The lines of some entries (see `searched-line.ts`). Each line ends with a line break. */
  readonly text: string;
  /** Returns the UUID of the line with this number. */
  uuidAt(line: number): Uuid;
}

/** Returns the UUIDs of the lines that match, in their order. */
export const matchingUuids = (block: TextBlock, search: Search): Uuid[] => {
  const uuids: Uuid[] = [];
  const matches = new BlockMatches(block, search, search.hasTypos);
  while (matches.nextRank() !== NO_MATCH) uuids.push(matches.uuid());
  return uuids;
};

/** Some matches of a search, in the order of their ranks. */
export interface RankedBatch {
  readonly uuids: readonly Uuid[];
  /** The position of the last match. */
  readonly end: OrderPosition;
}

interface Ranked {
  readonly rank: number;
  readonly uuid: Uuid;
}

/** Each batch costs one pass over the index, so it has this many times as many lines as the batch before it. */
const BATCH_GROWTH = 16;

/** Yields the matches that follow a page's cursor. The first batch fills the page, unless conditions reject entries. */
export function* rankedBatches(
  blocks: readonly TextBlock[],
  search: Search,
  { after: cursor, limit = Number.POSITIVE_INFINITY, reverse }: Pick<ParsedQuery, "after" | "limit" | "reverse">,
): Generator<RankedBatch> {
  let after = cursor?.value && { rank: rankInCursor(cursor.value), uuid: cursor.uuid };
  // Typos rank last, so they are looked for only if the other matches do not fill the page.
  let withTypos = search.hasTypos && reverse;
  for (let count = limit + 1; ;) {
    const best = bestLines(blocks, search, { after, count, reverse, withTypos });
    after = best.at(-1) ?? after;
    if (after && best.length > 0)
      yield { uuids: best.map(({ uuid }) => uuid), end: { value: longSortKey(after.rank), uuid: after.uuid } };
    if (best.length === count) count *= BATCH_GROWTH;
    else if (withTypos === search.hasTypos) return;
    else withTypos = true;
  }
}

/** A forged cursor may have any value. The query itself then compares each entry with the cursor. */
const rankInCursor = (value: Uint8Array): number => {
  const rank = decodedExactly(value);
  return typeof rank === "number" ? rank : NO_MATCH;
};

interface Pass {
  readonly after: Ranked | undefined;
  readonly count: number;
  readonly reverse: boolean;
  readonly withTypos: boolean;
}

const bestLines = (
  blocks: readonly TextBlock[],
  search: Search,
  { after, count, reverse, withTypos }: Pass,
): Ranked[] => {
  const sign = reverse ? -1 : 1;
  const compare = (one: Ranked, other: Ranked): number =>
    sign * (one.rank - other.rank || (one.uuid < other.uuid ? -1 : Number(one.uuid > other.uuid)));
  let best: Ranked[] = [];
  let worst = reverse ? 0 : NO_MATCH;
  for (const block of blocks) {
    const matches = new BlockMatches(block, search, withTypos);
    for (;;) {
      const rank = matches.nextRank(reverse ? NO_MATCH : worst);
      if (rank === NO_MATCH) break;
      // The UUIDs ascend, so a later line wins a tie only in the reverse order.
      if ((reverse ? rank < worst : rank >= worst) || (after && sign * (rank - after.rank) < 0)) continue;
      const line = { rank, uuid: matches.uuid() };
      if ((after && compare(line, after) <= 0) || best.push(line) < 2 * count) continue;
      best = best.sort(compare).slice(0, count);
      worst = (best.at(-1) as Ranked).rank;
    }
  }
  return best.sort(compare).slice(0, count);
};

/** Iterates over the matching lines of a block. */
class BlockMatches {
  /** The offsets of the current line and of the next line. */
  #start = 0;
  #end = 0;
  /** The number of lines before the offset `#countedTo`. Lines are counted only when a UUID is needed. */
  #counted = 0;
  #countedTo = 0;

  constructor(
    private readonly block: TextBlock,
    private readonly search: Search,
    private readonly withTypos: boolean,
  ) {}

  /**
   * Moves to the next match, and returns its rank. Returns `NO_MATCH` at the end of the block.
   *
   * @param rankMax a match with this rank or a worse one may be skipped.
   */
  nextRank(rankMax = NO_MATCH): number {
    const { text } = this.block;
    const { fields, words } = this.search;
    while (this.#end < text.length && words.length > 0) {
      let at = this.#end;
      let start = at;
      // Each word skips the lines that lack it.
      for (const word of words) {
        at = this.#find(word, start, rankMax);
        if (at < 0) return NO_MATCH;
        const from = start;
        for (start = at; start > from && text.charCodeAt(start - 1) !== LINE_BREAK;) start -= 1;
      }
      const end = text.indexOf("\n", at);
      this.#start = start;
      this.#end = end + 1;
      const rank = rankOfLine({ text, start, end }, words, fields.indexedPriorityOf, this.withTypos);
      if (rank !== NO_MATCH) return rank;
    }
    return NO_MATCH;
  }

  /** Returns a position in the next line that may contain the word, or -1. */
  #find({ exact, offset, spellings, tolerant, typosMax }: SearchWord, from: number, rankMax: number): number {
    const { text } = this.block;
    const hasTypos = this.withTypos && typosMax > 0;
    if (!hasTypos && spellings.length === 1 && rankMax !== NO_MATCH)
      return findCheaper(text, from, spellings[0] as string, offset, rankMax);
    const pattern = hasTypos ? tolerant : exact;
    // A match can begin with the separator before its word.
    pattern.lastIndex = from - 1;
    return pattern.test(text) ? pattern.lastIndex - 1 : -1;
  }

  uuid(): Uuid {
    const { block } = this;
    for (; this.#countedTo < this.#start; this.#counted += 1)
      this.#countedTo = block.text.indexOf("\n", this.#countedTo) + 1;
    return block.uuidAt(this.#counted);
  }
}

const LINE_BREAK = 0x0a;
