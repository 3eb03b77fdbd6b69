import type { DeclaredKind, Entry, Replica, Uuid } from "@concordat/replica";
import { sampleUuids } from "@concordat/replica/internal";

/** Entries are read a few at a time, because they may contain files. */
const READ_TOGETHER = 32;

/** Yields up to `count` entries, old ones as well as new ones. */
export async function* sampleEntries(replica: Replica, count: number): AsyncGenerator<Entry> {
  if (replica.status().totals.liveEntries <= count) yield* replica.entries();
  else yield* readEntries(replica, await sampleUuids(replica, count));
}

/** Yields up to `count` entries of a kind, from both ends of the UUID order, which is usually the order of creation. */
export async function* sampleKind(replica: Replica, kind: DeclaredKind, count: number): AsyncGenerator<Entry> {
  const limit = Math.ceil(count / 2);
  const first = await kind.page({ limit });
  const last = first.next === undefined ? [] : (await kind.page({ limit, reverse: true })).uuids;
  yield* readEntries(replica, [...new Set([...first.uuids, ...last])]);
}

async function* readEntries(replica: Replica, uuids: readonly Uuid[]): AsyncGenerator<Entry> {
  for (let at = 0; at < uuids.length; at += READ_TOGETHER)
    for (const entry of await replica.getMany(uuids.slice(at, at + READ_TOGETHER))) if (entry) yield entry;
}
