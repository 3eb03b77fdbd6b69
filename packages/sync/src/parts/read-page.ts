import { type PartChange, PROTOCOL_LIMITS } from "@concordat/client/protocol";
import type { EntryKind } from "@concordat/replica/portable";
import type { VisitEntries } from "@concordat/replica/sync";
import type { CacheMemory } from "./cache-memory.js";
import { type ByteString, encodeEntry } from "./encode-entry.js";
import type { Lease } from "./lease.js";
import type { Item, PartContent } from "./part.js";
import type { PartCache } from "./part-cache.js";
import { type PageRequest, type PlannedPage, planPage } from "./plan-page.js";

/** A page takes at most this share of the available memory, so that stalled downloads leave space for others. */
const PAGE_SHARE = 0.25;

export interface EncodedPartChange extends Omit<PartChange, "entries"> {
  readonly entries: readonly ByteString[];
}

/** The entries of one response. They count against the cache's memory limit until the page is released. */
export interface Page extends Omit<PlannedPage, "parts"> {
  readonly parts: readonly EncodedPartChange[];
  /** How many parts the user would receive without the limit on their number. */
  readonly partCount: number;
  release(): void;
}

/** A planned page, with the texts that have been found so far. */
interface Draft {
  readonly parts: readonly PartContent[];
  readonly plan: PlannedPage;
  readonly texts: Map<Item, ByteString>;
  readonly isComplete: boolean;
}

/**
 * Reads the next page for a client. The whole page reflects one commit, so it never contains half of a transaction.
 * Returns `undefined` if the leased parts were unloaded in the meantime.
 *
 * @throws SyncProblem `server_busy` if the page does not fit into memory.
 */
export const readPage = (
  cache: PartCache,
  lease: Lease,
  user: string,
  request: PageRequest,
): Promise<Page | undefined> =>
  cache.exclusively(async (isUpToDate, advance) => {
    const newDraft = (): Draft | undefined =>
      lease.isValid() ? draftOf(cache.memory, lease, user, request) : undefined;
    // Most responses contain only recent changes, and need no snapshot.
    let draft = isUpToDate ? newDraft() : undefined;
    if (!draft?.isComplete)
      draft = await advance(async (visit) => {
        const current = newDraft();
        if (current) await readMissing(lease, current, visit, cache.areaAttribute);
        return current;
      });
    if (draft === undefined || !lease.isValid()) return undefined;
    const { plan, texts } = draft;
    const parts = plan.parts.map(({ items, ...part }) => ({
      ...part,
      entries: items.map((item) => texts.get(item) as ByteString),
    }));
    return { ...plan, parts, partCount: draft.parts.length, release: cache.memory.texts.pin(user, texts) };
  });

/** Plans a page that fits into the user's share of the memory, and into the memory that other users have left. */
const draftOf = (memory: CacheMemory, lease: Lease, user: string, request: PageRequest): Draft => {
  const parts = lease.parts();
  let availableBytes = lease.spareBytes() - memory.texts.pinnedBytesOf(user);
  for (const _attempt of [1, 2]) {
    const bytesMax = Math.min(Math.max(PAGE_SHARE * availableBytes, 1), PROTOCOL_LIMITS.pageBytesMax);
    const plan = planPage(parts.slice(0, PROTOCOL_LIMITS.partsMax), {
      ...request,
      pageBytes: request.pageBytes && Math.min(request.pageBytes, bytesMax),
    });
    const items = plan.parts.flatMap((part) => part.items);
    const cost = memory.texts.costOf(items);
    if (cost > Math.max(availableBytes, 0)) break;
    const texts = new Map<Item, ByteString>();
    for (const item of items) {
      const json = memory.texts.get(item);
      if (json !== undefined) texts.set(item, json);
    }
    availableBytes = memory.free(cost);
    if (cost <= availableBytes) return { parts, plan, texts, isComplete: texts.size === items.length };
  }
  throw memory.reportFull();
};

const readMissing = async (
  lease: Lease,
  { parts, plan, texts }: Draft,
  visit: VisitEntries,
  areaAttribute: string,
): Promise<void> => {
  const kinds = new Map(parts.map(({ kind }) => [kind.name, kind]));
  for (const { area, kind, items } of plan.parts) {
    const missing = new Map(items.filter((item) => !texts.has(item)).map((item) => [item.uuid, item]));
    if (missing.size === 0) continue;
    await visit([...missing.keys()], (uuid, entry) => {
      const [item, encoded] = [
        missing.get(uuid),
        entry && encodeEntry(entry, area, kinds.get(kind) as EntryKind, areaAttribute),
      ];
      if (item && encoded?.hash === item.version) texts.set(item, encoded.json);
      // A change of schema can alter an entry without appearing in the change feed.
      else lease.unload([area, kind]);
    });
  }
};
