import type { Uuid } from "@concordat/replica/portable";
import { bucketIndexOf } from "../api/bucket-sums.js";
import type { BucketRange, PartTag, SyncResponse } from "../api/messages.js";
import { cursorOf, keyOfPart, partialTag } from "../api/part-tags.js";
import { Bucket, type CachedEntry } from "../local/bucket.js";
import type { LocalState } from "../local/local-state.js";
import { ENTRIES, STAGED } from "../local/stored-rows.js";

/**
 * Adds the row updates for the entries of a response to `rows`, and returns the new part tags. The rows are staged
 * until the download is complete, and then all become visible in one write.
 */
export const addEntries = (
  rows: Map<string, unknown>,
  state: LocalState,
  response: SyncResponse,
  isComplete: boolean,
): PartTag[] => {
  const { changed, tags } = applyPage(state.downloaded(), state.reached.tags, response);
  // Without a download, any staged rows are left over from a download that has become void.
  for (const key of isComplete || !state.download ? state.keys(STAGED) : []) {
    rows.set(key, undefined);
    if (state.download) rows.set(ENTRIES + key.slice(STAGED.length), state.bucket(key));
  }
  for (const [digits, bucket] of changed) rows.set((isComplete ? ENTRIES : STAGED) + digits, bucket);
  return tags;
};

const applyPage = (
  buckets: ReadonlyMap<string, Bucket>,
  formerTags: readonly PartTag[],
  { dropped, parts }: SyncResponse,
): { readonly changed: ReadonlyMap<string, Bucket>; readonly tags: PartTag[] } => {
  const changesByBucket = new Map<string, Map<Uuid, CachedEntry | undefined>>();
  const get = (uuid: Uuid): CachedEntry | undefined => {
    const changes = changesByBucket.get(uuid.slice(0, 2));
    return changes?.has(uuid) ? changes.get(uuid) : buckets.get(uuid.slice(0, 2))?.peek(uuid);
  };
  const set = (uuid: Uuid, entry: CachedEntry | undefined): void => {
    const digits = uuid.slice(0, 2);
    changesByBucket.set(digits, (changesByBucket.get(digits) ?? new Map()).set(uuid, entry));
  };
  const tags = new Map(formerTags.map((tag) => [keyOfPart(tag), tag]));
  for (const name of dropped) tags.delete(keyOfPart(name));
  for (const { area, kind, tag } of parts) tags.set(keyOfPart([area, kind]), [area, kind, tag]);

  // An entry that has moved is removed from one part and added to another, so the removals come first.
  for (const uuid of replacedIn(buckets, { dropped, parts })) set(uuid, undefined);
  for (const part of parts) for (const uuid of part.removed) if (isIn(part, get(uuid))) set(uuid, undefined);
  for (const part of parts)
    for (const entry of part.entries) {
      const former = get(entry.uuid);
      set(entry.uuid, { ...entry, area: part.area, kind: part.kind });
      if (former === undefined || isIn(part, former)) continue;
      // The removal from the entry's former part did not fit into this page, so that part no longer matches its tag.
      const key = keyOfPart([former.area, former.kind]);
      tags.set(key, [former.area, former.kind, partialTag(cursorOf(tags.get(key)?.[2]))]);
    }
  const changed = new Map<string, Bucket>();
  for (const [digits, changes] of changesByBucket)
    changed.set(digits, (buckets.get(digits) ?? new Bucket()).with(changes));
  return { changed, tags: [...tags.values()] };
};

const isIn = ({ area, kind }: Pick<CachedEntry, "area" | "kind">, entry: CachedEntry | undefined): boolean =>
  entry?.area === area && entry.kind === kind;

/** Returns the cached entries that a response removes without naming them. */
const replacedIn = (
  buckets: ReadonlyMap<string, Bucket>,
  { dropped, parts }: Pick<SyncResponse, "dropped" | "parts">,
): Uuid[] => {
  const tests = new Map<string, (uuid: Uuid) => boolean>(dropped.map((name) => [keyOfPart(name), () => true]));
  for (const { area, kind, isWhole, replaces } of parts)
    if (isWhole || replaces) tests.set(keyOfPart([area, kind]), replaces ? rangeTest(replaces) : () => true);
  if (tests.size === 0) return [];
  const kinds = new Set([...dropped.map(([, kind]) => kind), ...parts.map(({ kind }) => kind)]);
  const entries = [...buckets.values()].flatMap((bucket) => bucket.entries(kinds));
  return entries.filter(({ area, kind, uuid }) => tests.get(keyOfPart([area, kind]))?.(uuid)).map(({ uuid }) => uuid);
};

const rangeTest = ({ after, buckets, count, until }: BucketRange): ((uuid: Uuid) => boolean) => {
  const indexes = new Set(buckets);
  return (uuid) => uuid > after && (until === undefined || uuid <= until) && indexes.has(bucketIndexOf(uuid, count));
};
