// Compares searches with scans while the text index is built, updated and dropped. Searches run while the entries
// change. The peer declares no kinds, and can write invalid values.
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  type Attributes,
  connect,
  defineKinds,
  type FilterCondition,
  listEntries,
  openReplica,
  type Replica,
  type Schema,
  searchTest,
  type Uuid,
} from "@concordat/replica";
import { memoryStorage, type Storage } from "@concordat/storage";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { postgresStorage } from "@concordat/storage-postgres";
import { startPostgres } from "@concordat/storage-postgres/testing";
import * as fc from "fast-check";
import { afterAll, expect, onTestFinished, test } from "vitest";

const server = await startPostgres({ fsync: false });
afterAll(() => server?.stop());

const kinds = defineKinds({
  note: {
    title: { type: "string", stored: "heading", default: "untitled" },
    rank: { type: "integer", ordered: true },
    shelf: { type: "string", index: true },
    tags: { merge: "set", type: "string" },
  },
});

const SCHEMAS: readonly Schema[] = [
  {},
  { extra: { index: true } },
  { extra: { unique: true } },
  { extra: { merge: "set" } },
];

const word = fc.constantFrom("Zürich", "Straße", "O’Brien", "ΟΔΟΣ", "東京都", "서울", "ﬁord", "a😀b");
const SEARCHES = [
  "zuri",
  "STRASSE",
  "o'b",
  "οδοσ",
  "京",
  "서울",
  "fio",
  "😀",
  "untit",
  "1,234.50",
  "rich ss",
  "ler 12",
];

const written = fc.record(
  { heading: fc.oneof(word, fc.constant(1234.5)), extra: word, tags: fc.uniqueArray(word, { maxLength: 2 }) },
  { requiredKeys: [] },
);
const picks = fc.array(fc.nat(), { minLength: 1, maxLength: 6 });
const actions = fc.record({ type: fc.constantFrom("write", "pull", "create twice", "delete"), picks, word, written });
const queries = fc.record({
  search: fc.constantFrom(...SEARCHES),
  where: fc.constantFrom({}, {}, { shelf: "main" }, { rank: { gte: 3 } }),
  orderBy: fc.constantFrom<"rank" | "title" | { meta: "uuid" }>({ meta: "uuid" }, "rank", "title"),
  reverse: fc.boolean(),
  limit: fc.constantFrom(undefined, 7),
});

type Drawn<A> = A extends fc.Arbitrary<infer T> ? T : never;

const openPair = async (storage: Storage) => {
  const db = await openReplica({ storage, kinds });
  const replica = db as unknown as Replica;
  const peer: Replica = await openReplica({ storage: memoryStorage(), attributes: { tags: { merge: "set" } } });
  onTestFinished(async () => void (await Promise.all([db.close(), peer.close()])));
  const uuids: Uuid[] = [];
  await peer.transact(async (tx) => {
    for (let rank = 0; rank < 720; rank += 1)
      uuids.push(
        await tx.create({ kind: rank % 20 ? "note" : "other", heading: `filler ${rank}`, rank, shelf: "main" }),
      );
  });
  const pull = async (): Promise<void> => {
    const link = connect(peer, replica);
    await replica.waitFor(peer.token());
    link.disconnect();
  };
  await pull();
  return { db, replica, peer, uuids, pull };
};

type Pair = Awaited<ReturnType<typeof openPair>>;

const apply = async ({ db, peer, uuids, pull }: Pair, action: Drawn<typeof actions>): Promise<void> => {
  const { note } = db.kinds;
  const picked = action.picks.map((pick) => uuids[pick % uuids.length] as Uuid);
  if (action.type === "create twice") {
    const uuid = await note.create({ tags: [action.word] });
    await peer.transact((tx) => tx.put(uuid, { kind: "note", ...action.written }));
    uuids.push(uuid);
  } else if (action.type === "pull") {
    for (const uuid of picked) if (await peer.get(uuid)) await peer.modify(uuid, action.written);
  } else {
    for (const uuid of action.type === "delete" ? picked.slice(0, 1) : picked)
      if (await note.get(uuid))
        await (action.type === "delete" ? note.delete(uuid) : note.modify(uuid, { title: action.word }));
    return;
  }
  await pull();
};

const compare = async ({ db, replica }: Pair, { search, limit, ...query }: Drawn<typeof queries>): Promise<void> => {
  const { note } = db.kinds;
  const isFound = searchTest(search);
  const scanned = (await note.query(query)).entries.filter(({ attributes }) => isFound(attributes as Attributes));
  const found = [];
  let after: string | undefined;
  do {
    const page = await note.query({ ...query, search, limit, after, total: after === undefined });
    if (after === undefined) expect(page.total).toBe(scanned.length);
    found.push(...page.entries);
    after = page.next;
  } while (after);
  expect(found).toEqual(scanned);
  const ranked = (await note.query({ where: query.where, search })).entries;
  expect(ranked.map(({ uuid }) => uuid).sort()).toEqual(scanned.map(({ uuid }) => uuid).sort());

  // The filters of the HTTP API also see undeclared and invalid values. A search inside `or` always scans.
  const kind = query.reverse ? "note" : undefined;
  const condition: FilterCondition = { kind: "search", words: search };
  const expected = await listEntries(replica, { kind, condition: { kind: "or", parts: [condition] } });
  const { entries } = await listEntries(replica, { kind, condition });
  expect(entries.toSorted((one, other) => (one.uuid < other.uuid ? -1 : 1))).toEqual(expected.entries);
};

test.each(["LMDB", ...(server ? ["PostgreSQL"] : [])])(
  "in %s, a search finds what a scan finds",
  { timeout: 600_000 },
  async (store) => {
    const folder = await mkdtemp(join(tmpdir(), "concordat-test-"));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    const pair = await openPair(
      store === "LMDB" ? lmdbStorage(folder) : postgresStorage(`${server?.url}?schema=search`),
    );
    const { db, replica } = pair;
    const seen = { rounds: 0, indexed: 0 };
    await fc.assert(
      fc.property(fc.array(actions, { minLength: 2, maxLength: 4 }), queries, async (some, query) => {
        seen.rounds += 1;
        if (seen.rounds % 16 === 0) await replica.setSchema(SCHEMAS[(seen.rounds / 16) % SCHEMAS.length] as Schema);
        for (const action of some) await Promise.all([apply(pair, action), db.kinds.note.query(query)]);
        await compare(pair, query);
        if ((await db.kinds.note.explain(query)).index === "search") seen.indexed += 1;
      }),
      { numRuns: 45, endOnFailure: true },
    );
    expect(seen.indexed).toBeGreaterThan(10);
  },
);
