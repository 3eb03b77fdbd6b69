// Runs the bundled application in a Hermes VM, against the real sync route and a real SQLite file.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { memoryStorage, openReplica } from "concordat";
import { createSync } from "concordat/http";
import { kinds } from "./kinds.mjs";
import { openDatabase } from "./sqlite-database.mjs";

const db = await openReplica({ storage: memoryStorage(), kinds });
await db.kinds.task.create({ area: "home", title: "Tea", votes: 1 });
const sync = createSync(db, { rightsOf: () => ({ user: "ann", reads: ["home"], writes: ["home"], kinds: ["task"] }) });

const CALLS = {
  ...openDatabase("app.db"),
  sleep: (ms) => sleep(ms, undefined, { ref: false }),
  fetch: async (url, init) => {
    const response = await sync(new Request(url, init));
    return { status: response.status, headers: [...response.headers], text: await response.text() };
  },
};

const vm = spawn("node_modules/hermes-engine-cli/linux64-bin/hermes", ["-w"], {
  stdio: ["pipe", "pipe", "inherit"],
  timeout: 120_000,
});
// A timer of the application can still fire after the VM has been ended.
const type = (code) => vm.killed || vm.stdin.write(`void ${code}\n`);
for (const file of ["node_modules/core-js-bundle/minified.js", "default.js"])
  type(`globalThis.eval(${JSON.stringify(readFileSync(file, "utf8"))})`);

/** Answers the application's calls until it reports its result. */
const serve = async () => {
  for await (const line of createInterface({ input: vm.stdout })) {
    if (line.includes("Uncaught")) return line;
    const [, call] = /^(?:>> )*call (.*)/.exec(line) ?? [];
    if (call === undefined) continue;
    const [id, name, args] = JSON.parse(call);
    if (name === "end") return args[0];
    void CALLS[name](...args).then((result) => type(`answer(${id}, ${JSON.stringify(result)})`));
  }
};

assert.deepEqual(await serve().finally(() => vm.kill()), { unsent: [2, 0], titles: ["Café", "Tea"] });
const [cafe, tea] = (await db.kinds.task.query({ orderBy: "title" })).entries.map(({ attributes }) => attributes);
assert.deepEqual([cafe.title, [...cafe.photo], tea.votes, tea.notes.ann], ["Café", [251, 255], 3, "green"]);
await db.close();
