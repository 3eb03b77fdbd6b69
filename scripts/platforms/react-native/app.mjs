// The application that Metro bundles. It edits an entry offline, restarts, syncs, and reports a live query's result.
import "./host-calls.mjs";
import { openClient } from "concordat/client";
import "concordat/client/conformance";
import "concordat/client/react";
import { sqliteClientStorage } from "concordat/client/sqlite";
import { callHost } from "./host-calls.mjs";
import { kinds } from "./kinds.mjs";

const storage = sqliteClientStorage({
  execAsync: (...args) => callHost("execAsync", ...args),
  runAsync: (...args) => callHost("runAsync", ...args),
  getAllAsync: (...args) => callHost("getAllAsync", ...args),
});
const open = () => openClient({ url: "http://localhost/sync", user: "ann", kinds, storage, autoSync: false });

const run = async () => {
  const first = await open();
  await first.sync();
  await first.kinds.task.modifyAll({ title: "Tea" }, { votes: { increment: 2 }, notes: { set: { ann: "green" } } });
  await first.kinds.task.create({ area: "home", title: "Café", photo: Uint8Array.of(251, 255) });
  await first.close();

  const second = await open();
  const unsentBefore = second.status().unsent;
  await second.sync();
  for await (const { entries } of second.kinds.task.live({ orderBy: "title" }))
    return {
      unsent: [unsentBefore, second.status().unsent],
      titles: entries.map(({ attributes }) => attributes.title),
    };
};

run().then(
  (result) => callHost("end", result),
  (error) => callHost("end", error.stack),
);
