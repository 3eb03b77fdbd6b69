import type { Uuid } from "@concordat/crdt";
import { expect, it } from "vitest";
import { EntryTable } from "./entry-table.js";

const uuidOf = (at: number): Uuid => `00000000-0000-4000-8000-${String(at).padStart(12, "0")}` as Uuid;

it("returns the entries indexed under a string in insertion order", async () => {
  const entries = Array.from({ length: 1_001 }, (_, at) => ({ uuid: uuidOf(at), at }));
  const table = await EntryTable.of(entries, ({ at }) => (at === 0 ? undefined : `pair ${at % 500}`));
  for (let at = 1; at < 500; at += 1) expect([...table.all(`pair ${at}`)]).toEqual([uuidOf(at), uuidOf(at + 500)]);
  expect([...table.all("another")]).toEqual([]);
});
