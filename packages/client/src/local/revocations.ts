import type { Uuid } from "@concordat/replica/portable";
import type { ClientPorts } from "../api/client.js";
import type { SyncResponse } from "../api/messages.js";
import { keyOfPart, partialTag } from "../api/part-tags.js";
import { type CachedEntry, findRows, treesOf, visitRows } from "../cache/cache.js";
import { nextCache } from "../cache/next-cache.js";
import { ALL_KEYS } from "../cache/page-tree.js";
import { TreeWriter } from "../cache/tree-writer.js";
import { addVisibleCache, waitMsOf } from "./garbage.js";
import type { LocalState } from "./local-state.js";
import type { Rows } from "./shared-rows.js";
import { HEAD, REVOKED, type Revoked, STAGED, type Staged } from "./stored-rows.js";

/* Removes revoked entries from the visible cache if the download that has revoked them does not end in time. */

/** A download that ends within this time makes its removals visible together with its other changes. */
const DOWNLOAD_MS_MAX = 30_000;

/** Adds the row update that records the revocations of a response until its download is complete. */
export const addRevocations = (
  rows: Map<string, unknown>,
  state: LocalState,
  response: SyncResponse,
  isComplete: boolean,
): void => {
  const { revoked: former } = state;
  if (isComplete) {
    if (former) rows.set(REVOKED, undefined);
    return;
  }
  const [parts, entries] = [response.revokedParts ?? [], revokedEntriesIn(response)];
  if (parts.length + entries.length === 0) return;
  rows.set(REVOKED, {
    micros: former?.micros ?? state.wallMicros(),
    parts: [...(former?.parts ?? []), ...parts],
    entries: [...new Set([...(former?.entries ?? []), ...entries])],
  } satisfies Revoked);
};

/** Removes revoked entries whenever they are due, until the client closes. This needs no network. */
export const enforceRevocations = (state: LocalState, clock: ClientPorts["clock"], closing: AbortSignal): void => {
  let isRunning = false;
  const start = async (): Promise<void> => {
    if (isRunning) return;
    isRunning = true;
    for (let { revoked } = state; revoked && !closing.aborted; { revoked } = state) {
      const waitMs = waitMsOf(revoked, DOWNLOAD_MS_MAX, clock.wallMicros());
      if (waitMs > 0) await clock.sleep(waitMs, closing, true);
      if (!closing.aborted)
        await removeRevoked(state, revoked).catch(() => clock.sleep(DOWNLOAD_MS_MAX, closing, true));
    }
    isRunning = false;
  };
  state.listen((former) => former.has(REVOKED) && void start());
  void start();
};

/**
 * Removes the revoked entries if they are due, because a timer does not count the time for which the device has slept.
 * The promise never rejects, so that a full device still sends its writes.
 */
export const removeDueRevoked = async (state: LocalState): Promise<void> => {
  const { revoked } = state;
  if (revoked && waitMsOf(revoked, DOWNLOAD_MS_MAX, state.wallMicros()) === 0)
    await removeRevoked(state, revoked).catch(() => undefined);
};

/** A response without `more` is complete, although its download may wait for the client's resends. */
const revokedEntriesIn = ({ more, parts, revokedEntries = [] }: SyncResponse): readonly Uuid[] => {
  if (more) return revokedEntries;
  const delivered = new Set(parts.flatMap(({ entries }) => entries.map(({ uuid }) => uuid)));
  return parts.flatMap(({ removed }) => removed).filter((uuid) => !delivered.has(uuid));
};

/** Does nothing if the download has ended in the meantime, or if another tab has been faster. */
const removeRevoked = (state: LocalState, { micros }: Revoked): Promise<void> =>
  state.update(() => (state.revoked?.micros === micros ? rowsWithout(state, state.revoked) : new Map()));

const rowsWithout = async (state: LocalState, revoked: Revoked): Promise<Rows> => {
  const { cache, head, newCacheId, pages, staged } = state;
  const rows = new Map<string, unknown>([[REVOKED, undefined]]);
  const removed = await findVisible(state, revoked);
  if (removed.length === 0) return rows;
  const [writer, changes] = [new TreeWriter(pages, newCacheId()), removed.map((before) => ({ before }))];
  const next = await nextCache(writer, cache, changes, { isLast: true, visibleId: cache.id });
  for (const [key, text] of writer.written) rows.set(key, text);
  // The staged cache lacks the removed entries, so it uses none of the replaced pages. The wait for the download counts
  // towards the lifetime of those pages, and the rest is left for the open transactions.
  addVisibleCache(rows, next, writer.replaced, state.wallMicros() - 1_000 * DOWNLOAD_MS_MAX);
  if (staged) {
    const garbage = new Set(writer.replaced);
    const replaced = [...staged.replaced.filter((key) => !garbage.has(key)), ...writer.written.keys()];
    rows.set(STAGED, { ...staged, replaced } satisfies Staged);
  }
  // If the download becomes void, the next one must compare these parts, because they no longer match their tags.
  const changed = new Set(removed.map(({ area, kind }) => keyOfPart([area, kind])));
  const tags = head.tags.map((tag) => (changed.has(keyOfPart(tag)) ? [tag[0], tag[1], partialTag("")] : tag));
  return rows.set(HEAD, { ...head, tags });
};

/** Returns the revoked entries that are visible, unless the download has delivered them again. */
const findVisible = async (
  { cache, download, downloaded, pages }: LocalState,
  { entries, parts }: Revoked,
): Promise<CachedEntry[]> => {
  const [found, keys] = [await findRows(pages, cache.kinds, entries), new Set(parts.map(keyOfPart))];
  for (const kind of new Set(parts.map((name) => name[1])))
    await visitRows(pages, treesOf(cache, kind), ALL_KEYS, (row) => {
      if (keys.has(keyOfPart([row.area, kind]))) found.set(row.uuid, row);
    });
  const delivered = await findRows(pages, download ? downloaded.kinds : [], [...found.keys()]);
  return [...found.values()].filter(({ uuid }) => !delivered.has(uuid));
};
