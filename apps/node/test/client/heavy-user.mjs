// Usage: node --expose-gc heavy-user.mjs DIRECTORY
// One user takes everything that the sync route's limits allow, in several ways. Each time, another user downloads an
// area and writes to it. The script prints one line of JSON for each way.
import { setImmediate } from "node:timers/promises";

const load = (file) => import(new URL(`../../../../packages/concordat/dist/${file}`, import.meta.url).href);
const { lmdbStorage, openReplica } = await load("index.js");
const { createSync } = await load("http.js");
const { memoryClientStorage, openClient } = await load("client/index.js");

const URL_OF_ROUTE = "http://localhost/sync";
const REQUESTS_PER_USER = 50;

const kinds = { file: { area: { type: "string", index: true }, data: { type: "json" } } };
const db = await openReplica({ storage: lmdbStorage(process.argv[2]), kinds });
for (let at = 0; at < 150; at += 1) await db.kinds.file.create({ area: "heavy", data: "x".repeat(400_000) });
for (let at = 0; at < 100; at += 1) await db.kinds.file.create({ area: "light", data: "x".repeat(10_000) });

const heavyAreas = ["heavy", ...Array.from({ length: 999 }, (_, at) => `empty ${at}`)];
const sync = createSync(db, {
  limits: { cacheBytesMax: 32 * 2 ** 20 },
  onError: () => undefined,
  rightsOf: ({ headers }) => {
    const user = headers.get("x-user") ?? "light";
    const areas = user === "heavy" ? heavyAreas : [user];
    return { user, reads: areas, writes: areas, kinds: ["file"] };
  },
});

const requestOf = (members, signal) => {
  const usual = { version: 1, user: "heavy", client: "c", last: 0, floor: 1, tags: [], writes: [], waitMs: 0 };
  const headers = {
    "content-type": "application/json",
    "x-user": "heavy",
    ...(signal && { "accept-encoding": "gzip" }),
  };
  // A request would keep a string body in memory. An HTTP server passes a stream.
  const chunks = [Buffer.from(JSON.stringify({ ...usual, ...members }))];
  const body = new ReadableStream({
    pull: (stream) => (chunks.length > 0 ? stream.enqueue(chunks.pop()) : stream.close()),
  });
  return new Request(URL_OF_ROUTE, { method: "POST", headers, body, duplex: "half", signal });
};

const usedMebibytes = async () => {
  for (const _round of [1, 2]) {
    await setImmediate();
    globalThis.gc();
  }
  const { arrayBuffers, heapUsed } = process.memoryUsage();
  return Math.round((arrayBuffers + heapUsed) / 2 ** 20);
};

const before = await usedMebibytes();

/** The tags after each page of the heavy user's download. */
const pageTags = [[]];
for (let isComplete = false; !isComplete;) {
  const { more, parts } = await (await sync(requestOf({ tags: pageTags.at(-1), pageBytes: 16_000_000 }))).json();
  const tags = [...pageTags.at(-1), ...parts.map(({ area, kind, tag }) => [area, kind, tag])];
  pageTags.push([...new Map(tags.map((tag) => [tag[0], tag])).values()]);
  isComplete = more === undefined;
}

/**
 * A token for a write that never arrives. Once the node has marked it, a request with the token waits for replication.
 */
const { token } = await (
  await sync(requestOf({ token: Buffer.alloc(24, 1).toString("base64url"), pageBytes: 0 }))
).json();

/** Nearly 1 MB of JSON that takes twenty times as much memory when it is parsed. */
const objects = new Array(300_000).fill({});
const changes = { data: { merge: "register", value: objects } };
const operations = [{ op: "modify", kind: "file", uuid: "00000000-0000-4000-8000-000000000000", changes }];

const download = (at) => ({ tags: pageTags[at % (pageTags.length - 1)], pageBytes: 16_000_000 });
const longPoll = () => ({ tags: pageTags.at(-1), waitMs: 25_000, unknownField: objects });
const waitingWrite = () => ({ token, writes: [{ number: 1, nonce: 1, operations }] });
const LOADS = {
  "stalled downloads": download,
  "downloads without pages": () => ({}),
  "everything at once": (at) => [download, longPoll, waitingWrite][at % 3](at),
};

const useLightly = async () => {
  const fetch = (url, init) => sync(new Request(url, init));
  const client = await openClient({
    url: URL_OF_ROUTE,
    user: "light",
    kinds,
    fetch,
    storage: memoryClientStorage(),
    autoSync: false,
  });
  const uuid = await client.kinds.file.create({ area: "light", data: "x".repeat(400_000) });
  await client.sync();
  const isServed = (await db.get(uuid)) !== undefined && (await client.kinds.file.count()) > 100;
  await client.close();
  return isServed;
};

for (const [name, membersOf] of Object.entries(LOADS)) {
  const open = [];
  for (let at = 0; at <= REQUESTS_PER_USER; at += 1) {
    const leaving = new AbortController();
    const request = requestOf(membersOf(at), leaving.signal);
    const stalled = sync(request).then(async ({ body }) => {
      const reader = body.getReader();
      for (const _chunk of [1, 2]) await reader.read();
      return reader;
    });
    open.push({ leaving, request, stalled: stalled.catch(() => undefined) });
    await setImmediate();
  }
  const isServed = await useLightly();
  process.stdout.write(`${JSON.stringify({ name, isServed, addedMebibytes: (await usedMebibytes()) - before })}\n`);
  for (const { leaving } of open) leaving.abort();
  await Promise.all(open.map(({ stalled }) => stalled));
}
await db.close();
