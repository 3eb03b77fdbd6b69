import type { Uuid } from "@concordat/replica/portable";
import { type Cache, type CachedEntry, type KindTrees, lineOf, treesOf } from "./cache.js";
import type { PageRef } from "./pages.js";
import { hasOwnLines, indexKeysBy, isTextIndex, textLineBy } from "./stored-index.js";
import type { TreeWriter } from "./tree-writer.js";

export interface EntryChange {
  readonly before?: CachedEntry | undefined;
  readonly after?: CachedEntry | undefined;
}

/**
 * Builds the state of the cache after some changes. Returns `cache` itself if they make no difference.
 *
 * @param visibleId the ID of the state that the application sees. During a download, `cache` is ahead of that state.
 * @param isLast whether no further changes are expected before the result becomes visible.
 */
export const nextCache = async (
  writer: TreeWriter,
  cache: Cache,
  given: readonly EntryChange[],
  { isLast, visibleId }: { readonly isLast: boolean; readonly visibleId: string },
): Promise<Cache> => {
  const changes = given.filter(({ after, before }) =>
    after && before ? after.kind !== before.kind || lineOf(after) !== lineOf(before) : (after ?? before),
  );
  if (changes.length === 0) return cache;
  const changesByKind = new Map<string, EntryChange[]>();
  const add = (kind: string, change: EntryChange): unknown =>
    changesByKind.get(kind)?.push(change) ?? changesByKind.set(kind, [change]);
  for (const { after, before } of changes) {
    if (before && before.kind !== after?.kind) add(before.kind, { before });
    if (after) add(after.kind, { before: before?.kind === after.kind ? before : undefined, after });
  }
  const kinds = cache.kinds.filter(({ kind }) => !changesByKind.has(kind));
  for (const [kind, own] of changesByKind) {
    const trees = treesOf(cache, kind);
    const lines = own.map(({ after, before }) => (after ? lineOf(after) : (before as CachedEntry).uuid));
    const entries = await writer.update(trees?.entries, lines);
    const indexes = await nextIndexes(writer, trees?.indexes ?? {}, own, isLast);
    if (entries) kinds.push({ kind, entries, indexes });
  }
  const earlier = cache.id === visibleId ? [] : cache.changed;
  const uuids = changes.map(({ after, before }): Uuid => ((after ?? before) as CachedEntry).uuid);
  const isListed = earlier && earlier.length + uuids.length <= writer.pages.limits.listedCountMax;
  return { id: writer.id, kinds, formerId: visibleId, changed: isListed ? [...earlier, ...uuids] : undefined };
};

const nextIndexes = async (
  writer: TreeWriter,
  indexes: KindTrees["indexes"],
  changes: readonly EntryChange[],
  isLast: boolean,
): Promise<KindTrees["indexes"]> => {
  const next: Record<string, PageRef> = {};
  for (const [name, root] of Object.entries(indexes)) {
    const lines = isTextIndex(name) ? changedTexts(name, changes) : changedKeys(name, changes);
    // Each response of a long download would rewrite most of the index, so the index is built again afterwards.
    if (!lines || (!isLast && lines.length > writer.pages.limits.listedCountMax)) await writer.drop(root);
    else {
      const updated = await writer.update(root, lines);
      if (updated) next[name] = updated;
    }
  }
  return next;
};

const changedKeys = (name: string, changes: readonly EntryChange[]): string[] => {
  const keysOf = indexKeysBy(name);
  return changes.flatMap(({ after, before }) => {
    const [had, has] = [new Set(before && keysOf(before)), after ? keysOf(after) : []];
    const added = has.filter((key) => !had.delete(key));
    return [...had, ...added.map((key) => `${key}\t`)];
  });
};

/** Returns `undefined` for the index of another version, in which an outdated line would hide its entry. */
const changedTexts = (name: string, changes: readonly EntryChange[]): string[] | undefined => {
  if (!hasOwnLines(name)) return undefined;
  const textLineOf = textLineBy(name);
  return changes.flatMap(({ after, before }) => {
    const line = after ? textLineOf(after) : (before as CachedEntry).uuid;
    return before && textLineOf(before) === line ? [] : line;
  });
};
