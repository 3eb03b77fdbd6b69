// `make-restored.ts` describes the stored nodes.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { connect, openReplica, type Uuid } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { describe, expect, it, onTestFinished } from "vitest";
import { PAGED_RELEASES } from "../released/releases.js";
import { RESTORED_KINDS, type RestoredNode, readRestored, type StoredRestores } from "../released/shown-restored.js";
import { useReleasedFolder } from "../testing/released-node.js";

const meet = async (first: RestoredNode, second: RestoredNode): Promise<void> => {
  const link = connect(first, second);
  // The second round carries the repairs that the first round has caused.
  for (let round = 0; round < 2; round += 1) {
    await second.waitFor(first.token());
    await first.waitFor(second.token());
  }
  await link.disconnect();
};

const readProduct = async (node: RestoredNode, uuid: Uuid) => (await node.kinds.product.get(uuid))?.attributes;

const listConflicts = async (node: RestoredNode, uuid: Uuid) => (await node.conflicts({ uuid })).conflicts;

describe.for(PAGED_RELEASES)("the restored entries of release %s", (release) => {
  const stored: StoredRestores = JSON.parse(
    readFileSync(new URL(`../released/${release}/restored.json`, import.meta.url), "utf8"),
  );
  const openNodes = async (): Promise<Record<"first" | "second", RestoredNode>> => {
    const directory = await useReleasedFolder(release, "restored-nodes");
    const open = async (name: string): Promise<RestoredNode> => {
      const storage = lmdbStorage(join(directory, name));
      const node = await openReplica({ storage, kinds: RESTORED_KINDS, history: true });
      onTestFinished(() => node.close());
      return node;
    };
    return { first: await open("first"), second: await open("second") };
  };
  const { lateSale, line, order, settled, twoCopies } = stored.uuids;

  it("keep their values, versions and times", async () => {
    const { first, second } = await openNodes();
    expect({ first: await readRestored(first), second: await readRestored(second) }).toMatchObject(stored.shown);
    for (const node of [first, second]) expect((await node.verify()).problems).toEqual([]);
  });

  it("list a late write to the entry from before the restore", async () => {
    const { first, second } = await openNodes();
    await meet(first, second);
    for (const node of [first, second])
      expect(await listConflicts(node, lateSale)).toMatchObject([
        { kind: "deletion", losers: [{ attributes: { stock: 8 } }], resolutions: ["keep-winner"] },
      ]);
    await first.resolveConflict((await listConflicts(first, lateSale))[0]?.id as string, { action: "keep-winner" });
    await meet(first, second);
    expect([await readProduct(second, lateSale), await listConflicts(second, lateSale)]).toMatchObject([
      { stock: 10 },
      [],
    ]);
  });

  it("lose to a late deletion of the entry from before the restore, and are listed", async () => {
    const { first, second } = await openNodes();
    await second.kinds.product.delete(lateSale);
    await meet(first, second);
    const conflicts = await listConflicts(second, lateSale);
    expect([await readProduct(first, lateSale), conflicts]).toMatchObject([undefined, [{ kind: "deletion" }]]);
    await second.resolveConflict(conflicts[0]?.id as string, { action: "keep-loser" });
    await meet(first, second);
    expect([await readProduct(first, lateSale), await listConflicts(first, lateSale)]).toMatchObject([
      { price: 480 },
      [],
    ]);
  });

  it("count each sale once if two nodes have restored them, and keep a removal", async () => {
    const { first, second } = await openNodes();
    await meet(first, second);
    for (const node of [first, second])
      expect(await readProduct(node, twoCopies)).toMatchObject({ stock: 7, tags: ["offer"] });
  });

  it("let a revert undo a write from before the restore", async () => {
    const { first } = await openNodes();
    expect(await first.revert({ transactions: [stored.earlierTransaction] })).toMatchObject({ changed: 1, skipped: 0 });
    expect(await readProduct(first, settled)).toMatchObject({ price: 480, stock: 9 });
  });

  it("can be deleted and restored again", async () => {
    const { first, second } = await openNodes();
    await meet(first, second);
    const read = async () =>
      (await second.getMany([settled, twoCopies, order, line])).map((entry) => [entry?.attributes, entry?.createdAt]);
    const before = await read();
    for (const uuid of [settled, twoCopies, order]) {
      const { transactionId } = await first.transact((tx) => tx.delete(uuid));
      expect(await first.revert({ transactions: [transactionId as string] })).toMatchObject({ skipped: 0 });
    }
    await meet(first, second);
    expect(await read()).toEqual(before);
    for (const node of [first, second]) expect((await node.verify()).problems).toEqual([]);
  });
});
