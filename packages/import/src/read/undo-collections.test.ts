import { defineKinds, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, test } from "vitest";
import { undoImport } from "../write/import-runs.js";
import { openImporting } from "./testing/importing-replica.js";

test.for([
  ["set element", { tags: { remove: ["a"] } }],
  ["map key", { sizes: { remove: ["s"] } }],
] as const)("an undo without history keeps an entry that has lost a %s", async ([, changes]) => {
  const declared = defineKinds({ item: { tags: { merge: "set" }, sizes: { merge: "map" } } });
  const { load, replica, values } = await openImporting(declared, memoryStorage(), { history: false });
  const line = (id: number) => JSON.stringify({ attributes: { id, tags: ["a", "b", "b"], sizes: { s: 1, m: 2 } } });
  const { id } = await load(`${line(1)}\n${line(2)}\n`, { kind: "item", key: "id" });
  const changed = (await replica.list()).entries.find(({ attributes }) => attributes.id === 1);
  await replica.modify(changed?.uuid as Uuid, changes as never);
  expect(await undoImport(replica, id as Uuid)).toMatchObject({ removed: 1, left: 1 });
  expect(await values("id")).toEqual(["1"]);
});
