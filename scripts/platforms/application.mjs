// An application that embeds a replica. Usage: application.mjs ORIGIN [TOKEN]. See `library.mjs` for the other side.
import assert from "node:assert/strict";
import { createReadStream, createWriteStream } from "node:fs";
import { pipeline } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { lmdbStorage, openReplica, serve } from "concordat";

const [origin, token] = process.argv.slice(2);
const replica = await openReplica({ storage: lmdbStorage("./application") });
const { members } = await serve(replica, { directory: "./application-keys", origin });

const has = async (title) => (await replica.query({})).entries.some(({ attributes }) => attributes.title === title);
const receives = async (title) => {
  while (!(await has(title))) await sleep(100);
};

if (token) {
  await members.join(token);
  assert(await has("before the join"));
  await replica.create({ title: "from the application" });
} else {
  assert(await has("from the application"));
  await receives("during the outage");
  await pipeline(replica.backup(), createWriteStream("application.concordat"));
  const restored = await replica.restore({
    backup: createReadStream("application.concordat"),
    discardLocalChanges: true,
  });
  assert.equal(restored.kind, "restored");
  await replica.compact();
  assert.deepEqual((await replica.verify()).problems, []);
  assert(await has("during the outage"));
  await replica.create({ title: "after the restore" });
}
process.stdout.write("written\n");
await receives("done");
await replica.close();
