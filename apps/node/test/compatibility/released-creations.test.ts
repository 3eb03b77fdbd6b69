// Earlier releases stored wrong results for a UUID that two nodes had created. These tests open such entries.
import { join } from "node:path";
import { connect, openReplica, type Replica, type Uuid } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { expect, it, onTestFinished } from "vitest";
import { useReleasedFolder } from "../testing/released-node.js";

it("recombines an entry that 1.1.0 has stored after a stocktake", async () => {
  // The hub had sold 2 items when it counted 50. It had not yet seen another node's sale of 4, which 1.1.0 dropped.
  const uuid = "aa000000-0000-4000-8000-000000000001" as Uuid;
  const hub = await openReplica({
    storage: lmdbStorage(await useReleasedFolder("8eb6811", "stocktake-node")),
    kinds: { stock: { quantity: { merge: "counter", ordered: true } } },
  });
  onTestFinished(() => hub.close());
  const readStock = async () => (await hub.kinds.stock.get(uuid))?.attributes.quantity;
  expect([await readStock(), (await hub.verify()).problems]).toEqual([46, []]);
  await hub.modify(uuid, { quantity: { by: "hub", step: 10, total: -10 } });
  expect(await readStock()).toBe(38);
});

it("merges an entry that 0.8.0 has split, together with its children", async () => {
  // Both nodes created the folder and its child. The second node moved its creation of the folder.
  const uuid = "22222222-2222-4222-8222-222222222222" as Uuid;
  const child = "33333333-3333-4333-8333-333333333333" as Uuid;
  const directory = await useReleasedFolder("d8bd058", "split-nodes");
  const kinds = {
    folder: { area: { type: "string" }, note: { type: "string" }, parent: { reference: "folder", belongs: true } },
  } as const;
  const open = async (name: string): Promise<Replica> => {
    const storage = lmdbStorage(join(directory, name));
    const node = await openReplica({ storage, area: "area", history: true, kinds });
    onTestFinished(() => node.close());
    return node;
  };
  const [first, second] = [await open("first"), await open("second")];
  expect((await second.conflicts()).conflicts).toMatchObject([{ kind: "creation" }, { kind: "creation" }]);

  onTestFinished(connect(first, second).disconnect);
  await second.resolveConflict(`creation.${uuid}`, { action: "merge", loser: 0 });
  await expect.poll(async () => (await first.conflicts()).conflicts).toEqual([]);
  expect((await first.get(uuid))?.attributes).toMatchObject({ area: "private", note: "confidential" });
  await first.modify(uuid, { area: "archive" });
  for (const node of [first, second]) {
    await expect.poll(async () => (await node.get(child))?.attributes.area).toBe("archive");
    expect((await node.verify()).problems).toEqual([]);
  }
});
