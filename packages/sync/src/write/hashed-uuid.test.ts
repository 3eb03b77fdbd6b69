import { deriveEntryUuid } from "@concordat/client/protocol";
import { expect, test } from "vitest";
import { entryUuidOf, isUuidOfSalt } from "./hashed-uuid.js";

test("the route derives the same UUIDs as the client", async () => {
  for (let salt = 0; salt < 200; salt += 1)
    expect(entryUuidOf("ann", `${salt}`)).toBe(await deriveEntryUuid("ann", `${salt}`));
});

test("a salt's rank may replace the first eight digits of its UUID, and nothing else", async () => {
  const salt = "0000002a:k7Qw2x";
  const [ranked, hashed] = [await deriveEntryUuid("ann", salt), entryUuidOf("ann", salt)];
  expect(ranked).toBe(`0000002a${hashed.slice(8)}`);
  const others = [`0000002b${hashed.slice(8)}`, await deriveEntryUuid("bob", salt)] as (typeof ranked)[];
  expect([ranked, hashed, ...others].map((uuid) => isUuidOfSalt(uuid, "ann", salt))).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

test("no rank puts an entry among the history's records", async () => {
  const salt = "ffffffff:k7Qw2x";
  const hashed = entryUuidOf("ann", salt);
  expect(isUuidOfSalt(`ffffffff${hashed.slice(8)}` as typeof hashed, "ann", salt)).toBe(false);
  expect(await deriveEntryUuid("ann", salt)).toBe(hashed);
});
