import { compareKeys, type KeyRange, type MarkSalvaged, prefixRange } from "@concordat/storage";
import { UNREPAIRED } from "../../database/damage.js";
import { DESCRIPTION, NUMBER_BYTES, numberOfKey, SPACES } from "../../database/key-space.js";
import { SITE } from "../../database/site-state.js";

/** The value of `feedIntactAfter` if even the newest feed rows may be missing. */
export const NO_FEED = Number.MAX_SAFE_INTEGER;

/** Returns the function that records, in a salvaged database, which key spaces the damage has affected. */
export const markSalvaged =
  (reason: string): MarkSalvaged =>
  (gaps) => {
    const gapsIn = (range: KeyRange): KeyRange[] => gaps.filter((gap) => overlap(gap, range));
    const isIntact = (range: KeyRange): boolean => gapsIn(range).length === 0;
    return [
      UNREPAIRED.write({
        reason,
        hasAllEntries: isIntact(SPACES.entry),
        hasVector: isIntact(SPACES.ruv) && isIntact(prefixRange(SITE.key)),
        hasCommits: isIntact(SPACES.history),
        feedIntactAfter: gapsIn(SPACES.feed).reduce((latest, gap) => Math.max(latest, lastSequenceOf(gap)), 0),
        hasMetadata: DESCRIPTION.every(isIntact),
      }),
    ];
  };

export const overlap = (one: KeyRange, other: KeyRange): boolean =>
  startsBeforeEnd(one, other) && startsBeforeEnd(other, one);

const startsBeforeEnd = ({ from }: KeyRange, { to }: KeyRange): boolean =>
  to === undefined || compareKeys(from, to) < 0;

const lastSequenceOf = ({ to }: KeyRange): number =>
  to?.[0] === SPACES.feed.byte && to.length > NUMBER_BYTES ? numberOfKey(to) : NO_FEED;
