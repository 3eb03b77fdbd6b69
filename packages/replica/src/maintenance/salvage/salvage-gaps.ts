import {
  type KeyRange,
  keySuccessor,
  type MarkSalvaged,
  type Operation,
  prefixRange,
  type Store,
} from "@concordat/storage";
import type { Random } from "../../api/ports.js";
import { MENTIONS, ruvKey, SPACES } from "../../database/key-space.js";
import { jsonRow, type MetaRow } from "../../database/meta.js";
import { firstPageOf, removalsOfRows } from "../../database/snapshot-reads.js";
import { hexadecimal, hexadecimalBytes } from "../../runtime/hexadecimal.js";
import { overlap } from "./mark-salvaged.js";

export interface SalvageGaps {
  readonly gaps: readonly KeyRange[];
  /** The ranges of the salvaged rows that may be outdated. */
  readonly unproven: readonly KeyRange[];
}

/** The bounds of each range in hexadecimal. */
type StoredRanges = readonly (readonly [from: string, to?: string])[];

/** The value is `null` if the database cannot be repaired in place. */
type StoredGaps = Readonly<Record<keyof SalvageGaps, StoredRanges>> | null;

/** Each salvage has its own row, so that a second salvage cannot hide the gaps of an unfinished repair. */
const gapsRow = (id = ""): MetaRow<StoredGaps> => jsonRow(`damage-gaps/${id}`);

/** The rows that cannot be rebuilt, and without which a node cannot safely continue. */
const VITAL: readonly KeyRange[] = [
  SPACES.spare,
  SPACES.agreed,
  { ...SPACES.meta, to: MENTIONS.from },
  { ...SPACES.ruv, from: ruvKey(0) },
  SPACES.withdrawn,
];

export const touches = (gaps: readonly KeyRange[], ...ranges: readonly KeyRange[]): boolean =>
  gaps.some((gap) => ranges.some((range) => overlap(gap, range)));

/** Returns whether a row may be outdated. An unproven range can span several gaps, and the current rows between them. */
export const isUnproven = ({ gaps, unproven }: SalvageGaps, key: Uint8Array): boolean =>
  [unproven, gaps].every((ranges) => ranges.length > 0 && touches(ranges, { from: key, to: keySuccessor(key) }));

/** Extends `mark`, so that it also stores the gaps for a repair in place. */
export const storingGaps =
  (mark: MarkSalvaged, random: Random): MarkSalvaged =>
  (gaps, unproven) => {
    const isUsable = unproven !== undefined && !touches(gaps, ...VITAL);
    const stored = isUsable ? { gaps: encodeRanges(gaps), unproven: encodeRanges(unproven) } : null;
    return [...mark(gaps), gapsRow(hexadecimal(random.bytes(8))).write(stored)];
  };

/** Reads the gaps, and the operations that remove their row. Returns `undefined` if they rule out a repair in place. */
export const readGaps = async (store: Store): Promise<(SalvageGaps & { removals: Operation[] }) | undefined> => {
  const { more, rows } = await firstPageOf(store, prefixRange(gapsRow().key), 2);
  const stored = rows[0] && rows.length === 1 && !more ? gapsRow().decode(rows[0].value) : null;
  if (stored === null) return undefined;
  return { gaps: decodeRanges(stored.gaps), unproven: decodeRanges(stored.unproven), removals: removalsOfRows(rows) };
};

const encodeRanges = (ranges: readonly KeyRange[]): StoredRanges =>
  ranges.map(({ from, to }) => (to ? [hexadecimal(from), hexadecimal(to)] : [hexadecimal(from)]));

const decodeRanges = (ranges: StoredRanges): KeyRange[] =>
  ranges.map(([from, to]) => ({ from: hexadecimalBytes(from), to: to ? hexadecimalBytes(to) : undefined }));
