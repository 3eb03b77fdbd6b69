// Follows the cursors of random searches and conditions while entries change, and compares every page, total and live
// result with a plain array. It asks a node, a transaction, the HTTP API, and two tabs of a device with unsent writes.
import { type ClientStorage, memoryClientStorage, openClient } from "@concordat/client";
import { createApi } from "@concordat/http-api";
import { defineKinds, openReplica, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { modelRank } from "./search-model.js";

const kinds = defineKinds({
  maker: { zone: { type: "string", index: true, fixed: true }, town: { type: "string" } },
  item: {
    zone: { type: "string", index: true, fixed: true },
    name: { type: "string", ordered: true },
    label: { type: "string", index: true, stored: "tag", default: "Käse" },
    details: { type: "json" },
    maker: { reference: "maker" },
  },
});

/** The name of the area is also a search word, so that a search of the area would show. */
const ZONE = "malerei";

/** A node builds a text index only for this many entries. */
const ITEM_COUNT = 520;

const accented = (...texts: string[]) =>
  fc.tuple(fc.constantFrom(...texts), fc.constantFrom("NFC", "NFD")).map(([text, form]) => text.normalize(form));

const syllable = accented(
  "ma",
  "mü",
  "mue",
  "ler",
  "ei",
  "sé",
  "O'",
  "ß",
  "-ka",
  "40",
  "山田",
  "王",
  "さとう",
  "がく",
  "김",
);
const word = fc.array(syllable, { minLength: 1, maxLength: 4 }).map((parts) => parts.join(""));
const words = (minLength: number, maxLength: number) =>
  fc
    .tuple(fc.array(word, { minLength, maxLength }), fc.constantFrom(" ", ", ", "\n"))
    .map(([some, gap]) => some.join(gap));
const label = accented("Käse", "Café", "Cafe", "ガス", "김치");
const town = accented("Köln", "Bern", "東京");

const values = fc.record(
  {
    name: words(1, 3),
    label,
    details: fc.record({ maler: fc.oneof({ weight: 30, arbitrary: word }, words(60, 90)), town }),
    maker: fc.nat(3),
  },
  { requiredKeys: ["name"] },
);

type Drawn<A> = A extends fc.Arbitrary<infer T> ? T : never;
type Item = Drawn<typeof values>;

const isSame = (one: string | undefined, other: string): boolean => one?.normalize() === other.normalize();

/** A condition in the form of the library, of a filter and of the model. */
interface Condition {
  readonly where: object;
  readonly filter?: string;
  readonly holds: (item: Item) => boolean;
}

const condition: fc.Arbitrary<Condition> = fc.oneof(
  { weight: 3, arbitrary: fc.constant({ where: {}, holds: () => true }) },
  label.map((eq) => ({
    where: { label: eq },
    filter: `label eq "${eq}"`,
    holds: (item: Item) => isSame(item.label ?? "Käse", eq),
  })),
  label.map((ne) => ({
    where: { label: { ne } },
    filter: `label ne "${ne}"`,
    holds: (item: Item) => !isSame(item.label ?? "Käse", ne),
  })),
  accented("mü", "mu", "sé", "se", "がく", "김").map((startsWith) => ({
    where: { name: { startsWith } },
    filter: `name sw "${startsWith}"`,
    holds: ({ name }: Item) => name.normalize().startsWith(startsWith.normalize()),
  })),
  town.map((eq) => ({
    where: { details: { where: { town: eq } } },
    filter: `details.town eq "${eq}"`,
    holds: (item: Item) => isSame(item.details?.town, eq),
  })),
);

const mistyped = fc.tuple(word, fc.nat(), fc.nat(2)).map(([text, seed, removed]) => {
  const [letters, at] = [[...text.normalize()], seed % text.normalize().length];
  return /\d/.test(text) ? text : letters.toSpliced(at, removed % 2, ...(removed > 0 ? [] : ["x"])).join("");
});

const round = fc.record({
  condition,
  search: fc.option(fc.oneof(words(1, 2), word, mistyped, fc.constant("maler")), { nil: undefined, freq: 6 }),
  searchIn: fc.constantFrom<(keyof Item)[] | undefined>(undefined, undefined, ["details", "name"]),
  typos: fc.boolean(),
  orderBy: fc.constantFrom(undefined, undefined, "name"),
  limit: fc.integer({ min: 1, max: 12 }),
  writes: fc.array(fc.record({ values: fc.option(values, { nil: undefined, freq: 4 }), target: fc.nat() }), {
    minLength: 3,
    maxLength: 3,
  }),
  movedMaker: fc.record({ at: fc.nat(3), town }),
});

type Round = Drawn<typeof round>;

interface Page {
  readonly entries: readonly { readonly uuid: string }[];
  readonly next?: string | undefined;
  readonly previous?: string | undefined;
}

type Rows = readonly { readonly group: Readonly<Record<string, unknown>>; readonly count: number }[];

/** The calls that the test makes on a kind, whichever interface serves them. */
interface Calls {
  query(options: object): Promise<Page>;
  totals(options: object): Promise<Rows>;
}

interface Writes extends Calls {
  create(values: object, options?: object): Promise<Uuid>;
  modify(uuid: Uuid, values: object): Promise<unknown>;
  delete(uuid: Uuid): Promise<unknown>;
  live(options: object, signal: AbortSignal): AsyncIterable<Page>;
  liveTotals(options: object, signal: AbortSignal): AsyncIterable<Rows>;
}

const callsOf = (owner: { readonly kinds: object }) => owner.kinds as Record<keyof typeof kinds, Writes>;

const withSmallPages = (storage = memoryClientStorage()): ClientStorage => {
  const cacheLimits = {
    pageLength: 2_000,
    keptLengthMax: 20_000,
    indexedCountMin: 50,
    loadedCountMax: 100,
    batchCount: 16,
    runCount: 100,
    listedCountMax: 20,
  };
  return { ...storage, open: async (name) => ({ ...(await storage.open(name)), cacheLimits }) };
};

const open = async () => {
  const db = await openReplica({ storage: memoryStorage(), kinds, area: "zone" });
  onTestFinished(() => db.close());
  const route = createSync(db, {
    rightsOf: () => ({ user: "ann", reads: [ZONE], writes: [ZONE], kinds: ["item", "maker"] }),
  });
  const [api, storage] = [createApi({ access: "unchecked", replica: db, version: "1" }), withSmallPages()];
  const openTab = async () => {
    const fetch = (url: string, init: RequestInit) => route(new Request(url, init));
    const tab = await openClient({ url: "http://localhost/sync", user: "ann", kinds, storage, autoSync: false, fetch });
    onTestFinished(() => tab.close());
    return tab;
  };
  const get = async (path: string, parameters: object) => {
    const pairs = Object.entries({ ...parameters, kind: "item" }).flatMap(([name, value]) =>
      value === undefined ? [] : [[name, String(value)]],
    );
    const response = await api.fetch(new Request(`http://localhost/v1/${path}?${new URLSearchParams(pairs)}`));
    expect(response.status).toBe(200);
    return response.json() as Promise<Page & { totals: Rows }>;
  };
  const overHttp = (filter: string | undefined): Calls => ({
    query: ({ after, before, where: _, ...options }: Record<string, unknown>) =>
      get("entries", { ...options, filter, cursor: after ?? before }),
    totals: async ({ where: _, ...options }: Record<string, unknown>) =>
      (await get("totals", { ...options, filter })).totals,
  });
  return { db, openTab, overHttp };
};

/** The position of an entry in the order of a query. */
type Position = readonly [key: number | Buffer, uuid: Uuid];

const compare = ([one, oneUuid]: Position, [other, otherUuid]: Position): number =>
  (typeof one === "number" ? one - (other as number) : Buffer.compare(one, other as Buffer)) ||
  Number(oneUuid > otherUuid) - Number(oneUuid < otherUuid);

class PlainArray {
  readonly items = new Map<Uuid, Item>();
  readonly towns = ["Köln", "Bern", "Bern", "東京"];
  readonly makers: Uuid[] = [];
  /** The ranks of the current round. */
  ranks = new WeakMap<Item, number>();

  matches({
    condition: { holds },
    orderBy,
    search,
    searchIn = ["name", "label", "details"],
    typos,
  }: Round): Position[] {
    const rankOf = (item: Item): number => {
      const strings = {
        name: [item.name],
        label: [item.label ?? "Käse"],
        details: Object.values(item.details ?? {}),
        maker: [],
      };
      return search?.trim()
        ? modelRank(
            searchIn.map((name) => strings[name]),
            search,
            typos,
          )
        : 0;
    };
    const positions = [...this.items].flatMap(([uuid, item]): Position[] => {
      const rank = holds(item) ? this.ranks.getOrInsertComputed(item, rankOf) : Number.POSITIVE_INFINITY;
      return Number.isFinite(rank) ? [[orderBy ? Buffer.from(item.name) : rank, uuid]] : [];
    });
    return positions.sort(compare);
  }

  countsByTown(drawn: Round): unknown {
    const groups = Map.groupBy(this.matches(drawn), ([, uuid]) => this.towns[this.items.get(uuid)?.maker ?? -1]);
    return new Map([...groups].map(([name, members]) => [name, members.length]));
  }

  stored({ maker, ...others }: Item): object {
    return { ...others, ...(maker !== undefined && { maker: this.makers[maker] }) };
  }
}

const uuidsOf = ({ entries }: Page): string[] => entries.map(({ uuid }) => uuid);

const countsOf = (rows: Rows): unknown => new Map(rows.map(({ count, group }) => [group["maker.town"], count]));

/** Returns a function that gives the latest result of a live query. */
const latestOf = <T>(results: AsyncIterable<T>): (() => T | undefined) => {
  let latest: T | undefined;
  void (async () => {
    for await (latest of results);
  })();
  return () => latest;
};

test("searches, conditions and totals give the result of a plain array", { timeout: 600_000 }, async () => {
  const { db, openTab, overHttp } = await open();
  const model = new PlainArray();
  await db.transact(async (tx) => {
    for (const name of model.towns) model.makers.push(await tx.kinds.maker.create({ zone: ZONE, town: name }));
    for (const item of await fc.sample(values, { numRuns: ITEM_COUNT, seed: 1 }))
      model.items.set(await callsOf(tx).item.create({ zone: ZONE, ...model.stored(item) }), item);
  });
  const tabs = [await openTab(), await openTab()] as const;
  await tabs[0].sync();
  let matchedRounds = 0;

  const write = async (
    { item }: ReturnType<typeof callsOf>,
    { target, values: given }: Round["writes"][number],
    near: readonly Position[],
  ) => {
    // Most writes hit the pages that are being read.
    const uuid = near[target % 30]?.[1];
    if (uuid && !given) await item.delete(uuid).then(() => model.items.delete(uuid));
    else if (uuid && given)
      await item
        .modify(uuid, model.stored(given))
        .then(() => model.items.set(uuid, { ...model.items.get(uuid), ...given }));
    else if (given) model.items.set(await item.create({ zone: ZONE, ...model.stored(given) }), given);
  };

  const property = fc.property(round, async (drawn) => {
    const {
      condition: { filter, where },
      limit,
      movedMaker,
      orderBy,
      search,
      searchIn,
      typos,
      writes,
    } = drawn;
    const selection = { where, search, searchIn, typos };
    // Without a search, the library sorts by the attribute of a prefix, and the HTTP API does not.
    const order = { ...drawn, orderBy: !search?.trim() && "name" in where ? "name" : orderBy };
    const options = { ...selection, limit, orderBy: order.orderBy };
    model.ranks = new WeakMap();
    const controller = new AbortController();
    const followers = [db, ...tabs].map((owner) => ({
      page: latestOf(callsOf(owner).item.live(options, controller.signal)),
      rows: latestOf(callsOf(owner).item.liveTotals({ ...selection, by: "maker.town" }, controller.signal)),
    }));

    /** Where each interface is in the list. */
    const cursors = new Map<string, { readonly after: string | undefined; readonly position: Position | undefined }>();
    const expectNextPage = async (name: string, calls: Calls): Promise<void> => {
      const { after, position } = cursors.get(name) ?? {};
      const all = model.matches(order);
      const rest = all.filter((one) => !position || compare(one, position) > 0);
      const page = await calls.query({ ...options, after });
      expect([uuidsOf(page), page.next !== undefined], name).toEqual([
        rest.slice(0, limit).map(([, uuid]) => uuid),
        rest.length > limit,
      ]);
      if (page.previous !== undefined) {
        const earlier = all.slice(0, all.length - rest.length).slice(-limit);
        expect(uuidsOf(await calls.query({ ...options, before: page.previous })), `${name}, back`).toEqual(
          earlier.map(([, uuid]) => uuid),
        );
      }
      expect(countsOf(await calls.totals({ ...selection, by: "maker.town" })), name).toEqual(model.countsByTown(order));
      cursors.set(name, { after: page.next, position: page.next ? rest[limit - 1] : undefined });
    };

    for (const [at, one] of writes.entries()) {
      const tab = tabs[at % 2] as (typeof tabs)[0];
      if (at === 1)
        await db.transact(async (tx) => {
          await write(callsOf(tx), one, model.matches(order));
          await tx.kinds.maker.modify(model.makers[movedMaker.at] as Uuid, { town: movedMaker.town });
          model.towns[movedMaker.at] = movedMaker.town;
          await expectNextPage("node", callsOf(tx).item);
        });
      else {
        await write(callsOf(tab), one, model.matches(order));
        await expectNextPage("device", callsOf(tab).item);
      }
      for (const each of tabs) await each.sync();
      await expectNextPage("node", callsOf(db).item);
      await expectNextPage("HTTP", overHttp(filter));
      await expectNextPage("device", callsOf(tabs[1]).item);
    }

    const matches = model.matches(order);
    const first = matches.slice(0, limit).map(([, uuid]) => uuid);
    for (const { page, rows } of followers) {
      await expect.poll(() => uuidsOf(page() ?? { entries: [] })).toEqual(first);
      await expect.poll(() => countsOf(rows() ?? [])).toEqual(model.countsByTown(order));
    }
    controller.abort();
    const used = new Set([...model.items.values()].filter(drawn.condition.holds).map(({ maker }) => maker));
    for (const owner of [db, ...tabs]) {
      const unused = await callsOf(owner).maker.query({ where: { "item.maker": { where, present: false } } });
      expect(uuidsOf(unused)).toEqual(model.makers.filter((_, at) => !used.has(at)).sort());
    }
    if (search && matches.length > limit) matchedRounds += 1;
  });
  const numRuns = Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 5);
  await fc.assert(property, { numRuns, endOnFailure: true });
  expect(matchedRounds).toBeGreaterThan(numRuns / 5);
  expect(db.status().searchIndex?.indexes).toMatchObject([{ kind: "item", state: "ready" }]);
});
