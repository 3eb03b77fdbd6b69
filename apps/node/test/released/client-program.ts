// An application written for release 262a7a6. A test compiles it against that release and against this version.
import { memoryStorage, openReplica } from "@concordat/concordat";
import { type Client, defineKinds, memoryClientStorage, openClient } from "@concordat/concordat/client";
import { createSync } from "@concordat/concordat/http";

const kinds = defineKinds({
  task: {
    area: { type: "string" },
    title: { type: "string", required: true },
    votes: { merge: "counter", default: 0 },
  },
});

const db = await openReplica({ storage: memoryStorage(), kinds });
const handle: (request: Request) => Promise<Response> = createSync(db, {
  rightsOf: ({ headers }) => ({
    user: headers.get("x-user") ?? "",
    reads: ["team"],
    writes: ["team"],
    kinds: ["task"],
    allows: ({ after }) => after?.attributes.title !== "",
  }),
  limits: { cacheBytesMax: 2 ** 25 },
  waitForReplication: false,
});

const client: Client<typeof kinds> = await openClient({
  url: "http://localhost/sync",
  user: "ann",
  kinds,
  storage: memoryClientStorage(),
  fetch: (url, init) => handle(new Request(url, init)),
});
const { result: id } = await client.transact((tx) => tx.kinds.task.create({ area: "team", title: "Tea" }));
await client.kinds.task.modify(id, { votes: { increment: 1 } });
await client.kinds.task.modifyAll({ title: "Tea" }, { title: "Coffee" });
await client.sync();
for await (const { entries } of client.kinds.task.live({ where: { votes: { gt: 0 } }, orderBy: "title" })) {
  const titles: string[] = entries.map(({ attributes }) => attributes.title);
  if (titles.length > 0) break;
}
for (const rejected of client.status().rejected)
  await (rejected.mayHaveBeenApplied ? client.discard(rejected.id) : client.retry(rejected.id));
await client.close({ erase: true, discardUnsent: true });
