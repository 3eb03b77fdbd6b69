import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { checkClientStorage } from "concordat/client/conformance";
import { sqliteClientStorage } from "concordat/client/sqlite";
import { openDatabase } from "./sqlite-database.mjs";

await checkClientStorage(sqliteClientStorage(openDatabase("conformance.db")));

const database = openDatabase("small.db");
const store = await sqliteClientStorage(database).open("small");
const write = (rows, value) => store.write(new Map(Object.entries(rows)), { key: "guard", value });
assert.equal(await write({}), true);
await write({ guard: "1", note: "a private note", json: '{"text": "\\u0000"}' });

// A full disk rejects the whole write.
await database.execAsync("PRAGMA max_page_count = 10");
await assert.rejects(write({ guard: "2", note: undefined, large: "x".repeat(100_000) }, "1"), {
  name: "QuotaExceededError",
});
assert.deepEqual(Object.fromEntries(await store.read()), {
  guard: "1",
  note: "a private note",
  json: '{"text": "\\u0000"}',
});

// A removed value does not stay in the file.
assert.equal(readFileSync("small.db").includes("a private note"), true);
await write({ note: undefined }, "1");
assert.equal(readFileSync("small.db").includes("a private note"), false);
