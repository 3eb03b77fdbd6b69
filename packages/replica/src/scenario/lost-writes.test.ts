// Tests the calls that refer to an earlier write of a node, after something has replaced the node's database.

import { memoryStorage } from "@concordat/storage";
import { describe, expect, onTestFinished, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { type ChangeId, type KindReplica, openReplica } from "../index.js";
import { internalsOf } from "../internals/internals-of.js";
import { decodeToken, tokenOfChange } from "../read/ruv-token.js";
import { backupOf, inPieces } from "../testing/backups.js";
import { goBack, photographDiskAlone } from "../testing/disks.js";
import { openShops } from "../testing/shops.js";
import { follow, give } from "../testing/sites.js";
import {
  closeAll,
  createEntries,
  heal,
  pullOnce,
  refreshFrom,
  restart,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";

const openPair = async (options: Parameters<typeof topology>[1] = {}) => {
  const nodes = (await topology(["office", "laptop"], options)) as [TestNode, TestNode];
  onTestFinished(() => closeAll(nodes));
  return nodes;
};

const restore = async ({ replica }: TestNode, backup: Uint8Array): Promise<void> => {
  const outcome = await replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
  expect(outcome.kind).toBe("restored");
};

const openOnNewDisk = async (node: TestNode): Promise<void> => {
  await node.replica.close();
  node.clock.advance(1_000);
  const options = { ...node.options, storage: memoryStorage() };
  Object.assign(node, { options, replica: await openReplica(options) });
};

const restoreOnNewDisk = async (node: TestNode, backup: Uint8Array): Promise<void> => {
  await openOnNewDisk(node);
  await restore(node, backup);
};

const answerOf = async ({ replica }: TestNode, token: string) =>
  (await outcomeOf(replica.waitUntilSent({ token, timeoutMs: 0, signal: AbortSignal.abort() }))).kind;

/** Makes a write, and replicates until the partner has acknowledged it. */
const writeAndSend = async (node: TestNode, partner: TestNode): Promise<void> => {
  await node.replica.create({ isLater: true });
  await heal([node, partner]);
  await pullOnce(partner, node);
  expect(await answerOf(node, node.replica.token())).toBe("sent");
};

/** Prepares to lose the laptop's next writes, and returns the function that loses them. */
type Loss = (laptop: TestNode, office: TestNode) => Promise<() => Promise<unknown>>;

const LOSSES: Record<string, Loss> = {
  "a restore": async (laptop) => {
    const backup = await backupOf(laptop);
    return () => restore(laptop, backup);
  },
  "a restore under a server UUID that the backup does not know": async (laptop) => {
    const backup = await backupOf(laptop);
    await restore(laptop, backup);
    return () => restore(laptop, backup);
  },
  "a restore on a new disk": async (laptop) => {
    const backup = await backupOf(laptop);
    return () => restoreOnNewDisk(laptop, backup);
  },
  "a restore on a new disk, under a server UUID that only a partner knows": async (laptop, office) => {
    const backup = await backupOf(laptop);
    await refreshFrom(laptop, office);
    await writeAndSend(laptop, office);
    return () => restoreOnNewDisk(laptop, backup);
  },
  "a join on a new disk": async (laptop, office) => async () => {
    await openOnNewDisk(laptop);
    await refreshFrom(laptop, office);
  },
  "a rollback to the time before a refresh": async (laptop, office) => {
    const photograph = await photographDiskAlone(laptop);
    await refreshFrom(laptop, office);
    return async () => Object.assign(laptop, await goBack(laptop, photograph));
  },
  "a discarding refresh": async (laptop, office) => () => refreshFrom(laptop, office, { discardLocalChanges: true }),
  "a rollback of the disk": async (laptop) => {
    const photograph = await photographDiskAlone(laptop);
    return async () => Object.assign(laptop, await goBack(laptop, photograph));
  },
};

describe("waitUntilSent", () => {
  test.for(Object.entries(LOSSES))("never reports a write as sent after %s", async ([, prepare]) => {
    const [office, laptop] = await openPair();
    await writeAndSend(laptop, office);
    const lose = await prepare(laptop, office);
    laptop.clock.advance(1_000);
    await laptop.replica.create({ order: 1 });
    const token = laptop.replica.token();
    await lose();
    await writeAndSend(laptop, office);
    expect(await answerOf(laptop, token)).toBe("timeout");

    await refreshFrom(laptop, office);
    await restart(laptop);
    await writeAndSend(laptop, office);
    expect(await answerOf(laptop, token)).toBe("timeout");
  });

  test("reports a write as sent once a partner has returned it to the restored node", async () => {
    const [office, laptop] = await openPair();
    const backup = await backupOf(laptop);
    await writeAndSend(laptop, office);
    const token = laptop.replica.token();
    await restore(laptop, backup);
    await writeAndSend(laptop, office);
    expect(await answerOf(laptop, token)).toBe("sent");
  });

  test("waits for a write that a refresh has merged, until a partner has it", async () => {
    const [office, laptop] = await openPair();
    await laptop.replica.create({ order: 1 });
    const token = laptop.replica.token();
    await refreshFrom(laptop, office);
    expect(await answerOf(laptop, token)).toBe("timeout");
    await writeAndSend(laptop, office);
    expect(await answerOf(laptop, token)).toBe("sent");
  });

  test.for(["its own", "a partner's"])("waits for another node's write after a restore of %s backup", async (owner) => {
    const [office, laptop] = await openPair();
    await restore(laptop, await backupOf(owner === "its own" ? laptop : office));
    const { changeId } = await office.replica.transact((transaction) => transaction.create({ order: 1 }));
    const token = tokenOfChange(changeId as ChangeId);
    expect(await answerOf(laptop, token)).toBe("timeout");
    await writeAndSend(laptop, office);
    expect(await answerOf(laptop, token)).toBe("sent");
  });

  test("ignores the writes of a running partner from whose backup the node was started", async () => {
    const [office, laptop] = [await testNode("office"), await testNode("laptop")];
    onTestFinished(() => closeAll([office, laptop]));
    await createEntries(office, 1);
    await restore(laptop, await backupOf(office));
    await writeAndSend(laptop, office);
    await office.replica.create({ order: 1 });
    await pullOnce(laptop, office);
    expect(await answerOf(laptop, office.replica.token())).toBe("sent");
  });
});

describe("waitUntilSent at a site", () => {
  const sendTo = async (site: TestNode, hub: TestNode): Promise<void> => {
    await follow(site, hub);
    await give(site, hub);
    await give(site, hub);
  };

  test("reports a write as sent even if its token covers a write that the hub has lost", async () => {
    const { hq, north } = await openShops();
    const backup = await backupOf(hq);
    await north.replica.create({ area: "north" });
    await hq.replica.create({ area: "south" });
    await follow(north, hq);
    const token = north.replica.token();
    await restore(hq, backup);
    await sendTo(north, hq);
    expect(await answerOf(north, token)).toBe("sent");
  });

  test.for(["the same", "another"])("never reports a lost write as sent at a new site with %s name", async (name) => {
    const { hq, north, south } = await openShops();
    await north.replica.create({ area: "north" });
    const token = north.replica.token();
    await openOnNewDisk(north);
    const successor = name === "the same" ? north : south;
    await sendTo(successor, hq);
    expect(await answerOf(successor, token)).toBe("timeout");
  });
});

test("a node that is restored on a new disk recognizes the writes of a partner and of a newer node", async () => {
  const [office, laptop] = await openPair();
  const newer = await testNode("newer");
  onTestFinished(() => closeAll([newer]));
  await writeAndSend(laptop, office);
  const backup = await backupOf(laptop);
  office.clock.advance(500);
  await office.replica.create({ order: 1 });
  await restoreOnNewDisk(laptop, backup);
  newer.clock.advance(2_000);
  await newer.replica.create({ order: 2 });
  const rows = [office, newer].flatMap(({ replica }) => decodeToken(replica.token()));
  expect(rows.map((row) => internalsOf(laptop.replica).mayHaveWritten(row))).toEqual([false, false]);
});

describe("a write in batches", () => {
  const kinds = { item: { stock: { merge: "counter" } } } as const;

  /** Opens a node with six items and a backup of them. Its job increments the items in batches of two. */
  const openStock = async () => {
    const [office, laptop] = await openPair({ attributes: {}, kinds });
    const { item } = (laptop.replica as unknown as KindReplica<typeof kinds>).kinds;
    for (let count = 0; count < 6; count += 1) await item.create({ stock: 0 });
    await heal([office, laptop]);
    const incrementAround = (interrupt: () => Promise<unknown>): Promise<number> => {
      const calls = internalsOf(laptop.replica).kinds().item as unknown as { write(work: unknown): Promise<unknown> };
      const { write } = calls;
      let transactions = 0;
      calls.write = async (work) => {
        transactions += 1;
        // The first transaction only precedes the selection, so the third is the second batch.
        if (transactions === 3) await interrupt();
        return write(work);
      };
      return item.modifyAll({}, { stock: { increment: 1 } }, { batchSize: 2 });
    };
    const countIncremented = () => item.count({ stock: 1 });
    return { office, laptop, backup: await backupOf(laptop), incrementAround, countIncremented };
  };

  test.for(["restore", "discarding refresh"])("writes nothing more after a %s", async (action) => {
    const { office, laptop, backup, incrementAround, countIncremented } = await openStock();
    const replace = () =>
      action === "restore" ? restore(laptop, backup) : refreshFrom(laptop, office, { discardLocalChanges: true });
    await expect(incrementAround(replace)).rejects.toMatchObject({ code: "database_replaced" });
    expect(await countIncremented()).toBe(0);
  });

  test("continues after a refresh that has merged its batches", async () => {
    const { office, laptop, incrementAround, countIncremented } = await openStock();
    expect(await incrementAround(() => refreshFrom(laptop, office))).toBe(6);
    expect(await countIncremented()).toBe(6);
  });

  test("continues after the restore of a backup that has its batches", async () => {
    const { laptop, incrementAround, countIncremented } = await openStock();
    expect(await incrementAround(async () => restore(laptop, await backupOf(laptop)))).toBe(6);
    expect(await countIncremented()).toBe(6);
  });
});
