import { type KeyRange, type MarkSalvaged, type Operation, prefixRange, type Store } from "@concordat/storage";
import type { Random } from "../../api/ports.js";
import { MENTIONS, ruvKey, SPACES } from "../../database/key-space.js";
import { jsonRow, type MetaRow } from "../../database/meta.js";
import { firstPageOf, removalsOfRows } from "../../database/snapshot-reads.js";
import { hexadecimal, hexadecimalBytes } from "../../runtime/hexadecimal.js";
import { overlap } from "./mark-salvaged.js";

/** The bounds of each gap in hexadecimal, or `null` if the database cannot be repaired in place. */
type StoredGaps = readonly (readonly [from: string, to?: string])[] | null;

/** Each salvage has its own row, so that a second salvage cannot hide the gaps of an unfinished repair. */
const gapsRow = (id = ""): MetaRow<StoredGaps> => jsonRow(`damage-gaps/${id}`);

/** The rows that cannot be rebuilt, and without which a node cannot safely continue. */
const VITAL: readonly KeyRange[] = [
  SPACES.spare,
  SPACES.agreed,
  // A gap that may have contained the newest commit, which marks the end of the feed, also reaches into this space.
  SPACES.derived,
  { ...SPACES.meta, to: MENTIONS.from },
  { ...SPACES.ruv, from: ruvKey(0) },
  SPACES.withdrawn,
];

export const touches = (gaps: readonly KeyRange[], ...ranges: readonly KeyRange[]): boolean =>
  gaps.some((gap) => ranges.some((range) => overlap(gap, range)));

/** Extends `mark`, so that it also stores the gaps for a repair in place. */
export const storingGaps =
  (mark: MarkSalvaged, random: Random): MarkSalvaged =>
  (gaps, unproven) => {
    // An outdated entry can have the size of the current one, so the totals would not reveal it.
    const isUsable = unproven !== undefined && !touches(unproven, SPACES.entry) && !touches(gaps, ...VITAL);
    const stored: StoredGaps = gaps.map(({ from, to }) =>
      to ? [hexadecimal(from), hexadecimal(to)] : [hexadecimal(from)],
    );
    return [...mark(gaps), gapsRow(hexadecimal(random.bytes(8))).write(isUsable ? stored : null)];
  };

/** Reads the gaps, and the operations that remove their row. Returns `undefined` if they rule out a repair in place. */
export const readGaps = async (store: Store): Promise<{ gaps: KeyRange[]; removals: Operation[] } | undefined> => {
  const { more, rows } = await firstPageOf(store, prefixRange(gapsRow().key), 2);
  const stored = rows[0] && rows.length === 1 && !more ? gapsRow().decode(rows[0].value) : null;
  const gaps = stored?.map(([from, to]) => ({
    from: hexadecimalBytes(from),
    to: to ? hexadecimalBytes(to) : undefined,
  }));
  return gaps && { gaps, removals: removalsOfRows(rows) };
};
