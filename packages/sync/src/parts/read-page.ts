import { keyOfPart, type PartChange, PROTOCOL_LIMITS } from "@concordat/client/protocol";
import type { VisitEntries } from "@concordat/replica/sync";
import { type ByteString, encodeEntry } from "./encode-entry.js";
import type { Item, Part } from "./part.js";
import type { Lease, PartCache } from "./part-cache.js";
import { type PageRequest, type PlannedPage, planPage } from "./plan-page.js";

/** A page takes at most this share of the available memory, so that stalled downloads leave space for others. */
const PAGE_SHARE = 0.25;

export interface EncodedPartChange extends Omit<PartChange, "entries"> {
  readonly entries: readonly ByteString[];
}

/** The entries of one response. They count against the cache's memory limit until the page is released. */
export interface Page extends Omit<PlannedPage, "parts"> {
  readonly parts: readonly EncodedPartChange[];
  release(): void;
}

/** A planned page, with the texts that have been found so far. */
interface Draft {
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
    const newDraft = (): Draft | undefined => (lease.isValid() ? draftOf(cache, lease, user, request) : undefined);
    // Most responses contain only recent changes, and need no snapshot.
    let draft = isUpToDate ? newDraft() : undefined;
    if (!draft?.isComplete)
      draft = await advance(async (visit) => {
        const current = newDraft();
        if (current) await readMissing(cache, lease, current, visit);
        return current;
      });
    if (draft === undefined || !lease.isValid()) return undefined;
    const { plan, texts } = draft;
    const parts = plan.parts.map(({ items, ...part }) => ({
      ...part,
      entries: items.map((item) => texts.get(item) as ByteString),
    }));
    return { ...plan, parts, release: cache.texts.pin(user, texts) };
  });

/** Plans a page that fits into the user's share of the memory, and into the memory that other users have left. */
const draftOf = (cache: PartCache, lease: Lease, user: string, request: PageRequest): Draft => {
  let availableBytes = lease.spareBytes() - cache.texts.pinnedBytesOf(user);
  for (const _attempt of [1, 2]) {
    const bytesMax = Math.min(Math.max(PAGE_SHARE * availableBytes, 1), PROTOCOL_LIMITS.pageBytesMax);
    const plan = planPage(lease.parts, {
      ...request,
      pageBytes: request.pageBytes && Math.min(request.pageBytes, bytesMax),
    });
    const items = plan.parts.flatMap((part) => part.items);
    const cost = cache.texts.costOf(items);
    if (cost > Math.max(availableBytes, 0)) break;
    const texts = new Map<Item, ByteString>();
    for (const item of items) {
      const json = cache.texts.get(item);
      if (json !== undefined) texts.set(item, json);
    }
    availableBytes = cache.free(cost);
    if (cost <= availableBytes) return { plan, texts, isComplete: texts.size === items.length };
  }
  throw cache.reportFull();
};

const readMissing = async (
  cache: PartCache,
  lease: Lease,
  { plan, texts }: Draft,
  visit: VisitEntries,
): Promise<void> => {
  const parts = new Map(lease.parts.map((part) => [keyOfPart([part.area, part.kind.name]), part]));
  for (const { area, kind, items } of plan.parts) {
    const uuids = items.filter((item) => !texts.has(item)).map(({ uuid }) => uuid);
    if (uuids.length === 0) continue;
    const part = parts.get(keyOfPart([area, kind])) as Part;
    await visit(uuids, (uuid, entry) => {
      const [item, encoded] = [part.items.get(uuid), entry && encodeEntry(entry, area, part.kind)];
      if (item && encoded?.hash === item.version) texts.set(item, encoded.json);
      // A change of schema can alter an entry without appearing in the change feed.
      else cache.unload(part);
    });
  }
};
