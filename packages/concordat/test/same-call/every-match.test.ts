// Draws conditions, filters, searches, sort orders and limits on entries with missing values. Following the cursors
// must give the result of a plain array, through the library, a transaction, the client and HTTP, with and without
// indexes.
import { expect, it } from "vitest";
import { loadRelease } from "../../../../apps/node/test/released/released-bundle.js";
import { Dice } from "./draw/dice.js";
import { type Product, THIS_BUILD } from "./product.js";

// biome-ignore lint/suspicious/noExplicitAny: the attributes of a query are drawn at run time.
type Untyped = any;
type Value = string | number;
type Row = { readonly uuid: string } & Readonly<Record<string, Value | undefined>>;

/** The index has only the first 256 bytes of these strings. */
const FOLDER = "営業資料/".repeat(20);

const VALUES: Readonly<Record<string, readonly Value[]>> = {
  rank: [-1, 0, 1, 2, 7],
  word: ["", "apple", "apple pie", "pear", "plum"],
  path: ["a", "z", ...["a", "b", "c", "d"].map((name) => FOLDER + name), `${FOLDER.slice(0, -1)}!`],
};
const NAMES = Object.keys(VALUES);

const kindsWith = (ordered: boolean) => ({
  task: {
    area: { type: "string", index: true },
    rank: { type: "integer", ordered },
    word: { type: "string", ordered, index: ordered },
    path: { type: "string", ordered },
  },
});

const compare = (one: Value, other: Value): number =>
  typeof one === "string" ? Buffer.compare(Buffer.from(one), Buffer.from(String(other))) : one - Number(other);

const OPERATORS = {
  eq: ["eq", (order) => order === 0],
  gt: ["gt", (order) => order > 0],
  lte: ["le", (order) => order <= 0],
} satisfies Record<string, [inFilter: string, accepts: (order: number) => boolean]>;

const drawQuery = (dice: Dice) => {
  const [name, operator] = [dice.pick(NAMES), dice.pick(["eq", "gt", "lte"] as const)];
  const first = dice.pick(NAMES);
  const sorted = [first, ...(dice.chance(0.3) ? [dice.pick(NAMES.filter((other) => other !== first))] : [])];
  return {
    condition: dice.chance(0.4) ? { name, operator, operand: dice.pick(VALUES[name] ?? []) } : undefined,
    /** The library tests this value with a function. */
    excludedRank: dice.chance(0.3) ? dice.pick([0, 1, 7]) : undefined,
    search: dice.chance(0.2) ? dice.pick(["apple", "p"]) : undefined,
    keys: sorted.map((attribute) => ({ attribute, direction: dice.pick(["asc", "desc"]) })),
    limit: dice.pick([1, 2, 5, 30]),
  };
};

type Query = ReturnType<typeof drawQuery>;

const expectedUuids = (rows: readonly Row[], { condition, excludedRank, keys, search }: Query): string[] => {
  const matches = rows.filter((row) => {
    const value = condition && row[condition.name];
    const isMet =
      !condition || (value !== undefined && OPERATORS[condition.operator][1](compare(value, condition.operand)));
    const isFound = search === undefined || String(row.word ?? "").includes(search);
    return isMet && isFound && (excludedRank === undefined || row.rank !== excludedRank);
  });
  const order = (one: Row, other: Row): number => {
    let sign = 1;
    for (const { attribute, direction } of keys) {
      const [left, right] = [one[attribute], other[attribute]];
      const lacksValue = left === undefined || right === undefined;
      sign = direction === "desc" && !lacksValue ? -1 : 1;
      const difference = lacksValue ? Number(left === undefined) - Number(right === undefined) : compare(left, right);
      if (difference !== 0) return sign * difference;
    }
    return sign * compare(one.uuid, other.uuid);
  };
  return matches.sort(order).map(({ uuid }) => uuid);
};

type Page = { entries: { uuid: string }[]; next?: string; previous?: string; total?: number };
type ReadPage = (query: Query, cursor?: string, isBackward?: boolean) => Promise<Page>;

const through =
  (run: (options: object) => Promise<Page>): ReadPage =>
  ({ condition, excludedRank, keys, limit, search }, cursor, isBackward) =>
    run({
      where: condition ? { [condition.name]: { [condition.operator]: condition.operand } } : {},
      filter: excludedRank === undefined ? undefined : ({ attributes }: Untyped) => attributes.rank !== excludedRank,
      ...(search && { search, searchIn: ["word"] }),
      ...{ orderBy: keys, limit, total: true, [isBackward ? "before" : "after"]: cursor },
    });

const overHttp =
  (api: { fetch(request: Request): Response | Promise<Response> }): ReadPage =>
  async ({ condition, excludedRank, keys, limit, search }, cursor) => {
    const parts = [
      condition && `${condition.name} ${OPERATORS[condition.operator][0]} ${JSON.stringify(condition.operand)}`,
      excludedRank !== undefined && `rank ne ${excludedRank}`,
    ];
    const filter = parts.filter(Boolean).join(" and ");
    const orderBy = keys.map(({ attribute, direction }) => (direction === "desc" ? "-" : "") + attribute).join();
    const parameters = new URLSearchParams({
      ...{ kind: "task", orderBy, limit: String(limit), total: "true" },
      ...(filter && { filter }),
      ...(search && { search, searchIn: "word" }),
      ...(cursor && { cursor }),
    });
    return (await api.fetch(new Request(`http://localhost/v1/entries?${parameters}`))).json() as Promise<Page>;
  };

const expectPages = async (topic: string, read: ReadPage, query: Query, expected: readonly string[]): Promise<void> => {
  const uuidsOf = ({ entries }: Page) => entries.map(({ uuid }) => uuid);
  let cursor: string | undefined;
  for (let start = 0; start === 0 || cursor !== undefined; start += query.limit) {
    const page = await read(query, cursor);
    expect([uuidsOf(page), page.total], topic).toEqual([expected.slice(start, start + query.limit), expected.length]);
    if (start + query.limit < expected.length) expect(page.next, topic).toBeDefined();
    if (start === query.limit)
      expect(uuidsOf(await read(query, page.previous, true)), topic).toEqual(expected.slice(0, start));
    cursor = page.next;
  }
};

/** Set this variable to see the test fail on the last release. */
const { CONCORDAT_EVERY_MATCH_RELEASE: RELEASE } = process.env;

it.each([1, 2, 3, 4, 5, 6])("seed %i: the pages of every query are those of a plain array", async (seed) => {
  const { client, http, replica, storage, sync } = RELEASE ? await loadRelease<Product>() : THIS_BUILD;
  const dice = new Dice(`every match ${seed}`);
  const kinds: Untyped = kindsWith(seed % 2 === 1);
  const node: Untyped = await replica.openReplica({ storage: storage.memoryStorage(), kinds, random: dice.random });
  const rows: Row[] = [];
  for (let count = 0; count < 24; count += 1) {
    const drawn = NAMES.flatMap((name) => (dice.chance(0.7) ? [[name, dice.pick(VALUES[name] ?? [])]] : []));
    const values = Object.fromEntries(drawn);
    rows.push({ ...values, uuid: await node.kinds.task.create({ area: "north", ...values }) });
  }
  const route = sync.createSync(node, {
    rightsOf: () => ({ user: "ann", reads: ["north"], writes: [], kinds: ["task" as never] }),
  });
  const device: Untyped = await client.openClient({
    ...{ url: "http://localhost/sync", user: "ann", kinds, storage: client.memoryClientStorage(), autoSync: false },
    fetch: (url, init) => route(new Request(url, init)),
  });
  await device.sync();
  const interfaces = {
    library: through((options) => node.kinds.task.query(options)),
    transaction: through(
      async (options) => (await node.transact((tx: Untyped) => tx.kinds.task.query(options))).result,
    ),
    client: through((options) => device.kinds.task.query(options)),
    HTTP: overHttp(http.createApi({ access: "unchecked", replica: node, version: "1" } as Untyped)),
  };
  for (let count = 0; count < 30; count += 1) {
    const query = drawQuery(dice);
    for (const [name, read] of Object.entries(interfaces))
      await expectPages(`${name}: ${JSON.stringify(query)}`, read, query, expectedUuids(rows, query));
  }
  await device.close();
  await node.close();
});
