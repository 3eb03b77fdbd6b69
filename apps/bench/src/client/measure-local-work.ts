import { type Client, defineKinds, memoryClientStorage, openClient } from "@concordat/client";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync } from "@concordat/sync";
import { mediansOf } from "../report/measurement.js";
import { sized } from "../sized.js";
import { cpuMs } from "../sqlite/measure-orders.js";

const area = { type: "string", index: true } as const;
const kinds = defineKinds({ item: { area, title: { type: "string" } }, note: { area, text: { type: "string" } } });

type Row = readonly [measurement: string, result: string];
type Job = () => Promise<void>;
type Route = (request: Request) => Promise<Response>;

const ROUNDS = sized(5, 1);
const QUERIES = sized(2_000, 2);

/** Measures how the CPU time of a client's queries and writes depends on the size of its cache and of its outbox. */
export const measureLocalWork = async (): Promise<Row[]> => [await measureSmallKind(), await measureOfflineWrites()];

const measureSmallKind = async (): Promise<Row> => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  const route = createSync(db, {
    rightsOf: () => ({ user: "ann", reads: ["a"], writes: ["a"], kinds: ["item", "note"] }),
  });
  const [small, large] = [await open(route), await open(route)];
  for (let at = 0; at < 10; at += 1) await db.kinds.note.create({ area: "a", text: `Note ${at}` });
  await small.sync();
  for (let from = 0; from < sized(50_000, 1); from += 1_000)
    await db.transact(async ({ kinds: { item } }) => {
      for (let at = from; at < from + 1_000; at += 1) await item.create({ area: "a", title: `Item ${at}` });
    });
  await large.sync();
  await db.close();
  const querying = (client: Client<typeof kinds>) => async () => {
    for (let at = 0; at < QUERIES; at += 1) await client.kinds.note.query({ orderBy: "text" });
  };
  const result = await compare(querying(large), querying(small), QUERIES / 1_000, "µs");
  await Promise.all([small.close(), large.close()]);
  return ["A query of ten entries, with and without 50,000 of another kind", result];
};

const measureOfflineWrites = async (): Promise<Row> => {
  const writing = (count: number) => async () => {
    const client = await open(() => Promise.reject(new Error("The device is offline.")));
    for (let at = 0; at < count; at += 1) await client.kinds.item.create({ area: "a", title: `Item ${at}` });
    await client.close();
  };
  return ["5,000 and 500 offline writes", await compare(writing(sized(5_000, 5)), writing(sized(500, 2)), 1, "ms")];
};

const open = (route: Route): Promise<Client<typeof kinds>> =>
  openClient({
    url: "http://localhost/sync",
    user: "ann",
    kinds,
    storage: memoryClientStorage(),
    fetch: (url, init) => route(new Request(url, init)),
    autoSync: false,
  });

/** Compares the CPU time of two jobs. `unitMs` is the number of milliseconds that are printed as one `unit`. */
const compare = async (one: Job, other: Job, unitMs: number, unit: string): Promise<string> => {
  const times = await mediansOf(ROUNDS, { one: () => cpuMs(one), other: () => cpuMs(other) });
  const format = (ms: number): string => `${Math.round(ms / unitMs).toLocaleString("en")} ${unit}`;
  return `${format(times.one)} and ${format(times.other)}, a ratio of ${(times.one / times.other).toFixed(1)}`;
};
