// Reverting a typo on a hub restores the value from just before the typo, whatever a site or an operator had decided
// earlier.
import type { Uuid } from "@concordat/replica";
import { describe, expect, onTestFinished, test } from "vitest";
import { SyncWorld, type TestNode } from "../testing/sync-world.js";

test("reverting an increment does not complete an earlier revert that skipped the entry", async () => {
  const world = new SyncWorld({ replica: { history: true } });
  onTestFinished(() => world.close());
  const [first, second] = [await world.addNode(), await world.addNode()];
  const uuid = await first.db.kinds.task.create({ area: "north", title: "tea" });
  const vote = async (increment: number) => {
    const { transactionId } = await first.db.transact(async ({ kinds }) => {
      await kinds.task.modify(uuid, { votes: { increment } });
      await kinds.task.create({ area: "north", title: "ballot" });
    });
    return transactionId as Uuid;
  };
  const early = await vote(4);
  const deletion = (await first.db.transact((one) => one.delete(uuid))).transactionId as Uuid;
  await world.meet();
  await first.db.revert({ transactions: [early] });
  await second.db.revert({ transactions: [deletion] });
  await world.meet();
  await first.db.revert({ transactions: [await vote(64)] });
  expect((await first.db.kinds.task.get(uuid))?.attributes.votes).toBe(4);
});

describe.for([0, 20_000, -20_000])("with a site whose clock is off by %i ms", (skewMs) => {
  const setUp = async () => {
    const world = new SyncWorld({ replica: { area: "area", history: true } });
    onTestFinished(() => world.close());
    const hub = await world.addNode();
    const uuid = await hub.db.kinds.task.create({ area: "north", title: "first" });
    const site = await world.addNode({ site: { reads: ["north"], writes: ["north"] } });
    /** Runs `work` a moment later, by the clock of `node`. */
    const at = async <T>(node: TestNode, work: () => Promise<T>): Promise<T> => {
      const offsetMs = node === site ? skewMs : 0;
      world.nowMs += 100 + offsetMs;
      const result = await work();
      world.nowMs -= offsetMs;
      return result;
    };
    const write = async (node: TestNode, changes: { title: string; status?: string }) =>
      (await at(node, () => node.db.transact((one) => one.modify(uuid, changes)))).transactionId as Uuid;
    const revert = (node: TestNode, id: Uuid) => at(node, () => node.db.revert({ transactions: [id] }));
    const title = async () => (await hub.db.kinds.task.get(uuid))?.attributes.title;
    /** Returns the title after reverting one typo, two typos in the order of their writing, and a deletion. */
    const titlesAfterMistakes = async () => {
      const titles = [];
      await revert(hub, await write(hub, { title: "typo" }));
      titles.push(await title());
      for (const id of [await write(hub, { title: "one" }), await write(hub, { title: "two" })]) await revert(hub, id);
      titles.push(await title());
      await revert(hub, (await hub.db.transact((one) => one.delete(uuid))).transactionId as Uuid);
      return [...titles, await title()];
    };
    return { world, hub, site, at, write, revert, title, titlesAfterMistakes };
  };

  test.for([true, false])("a value that lost against a revert does not return (resolved: %s)", async (isResolved) => {
    const { at, hub, revert, site, title, titlesAfterMistakes, world, write } = await setUp();
    const mistake = await write(hub, { title: "mistake" });
    await write(site, { title: "loser" });
    world.nowMs += 30_000;
    await revert(hub, mistake);
    await world.meet();
    if (isResolved) {
      const { conflicts } = await site.db.conflicts();
      await at(site, () => site.db.resolveConflict(conflicts[0]?.id as string, { action: "keep-winner" }));
      await world.meet();
      await revert(hub, mistake);
    }
    expect([await title(), ...(await titlesAfterMistakes())]).toEqual(["first", "first", "first", "first"]);
  });

  test("the hub completes the site's partial revert only when it is asked to", async () => {
    const { hub, revert, site, title, titlesAfterMistakes, world, write } = await setUp();
    const edit = await write(site, { title: "edited", status: "done" });
    await world.meet();
    await revert(hub, await write(hub, { title: "mistake" }));
    await world.meet();
    await revert(site, edit);
    await world.meet();
    expect(await titlesAfterMistakes()).toEqual(["edited", "edited", "edited"]);
    await revert(hub, edit);
    expect(await title()).toBe("first");
  });

  test("a restored value that the site has reverted behind a typo stays undone", async () => {
    const { hub, revert, site, title, world, write } = await setUp();
    const edit = await write(site, { title: "edited" });
    await revert(site, await write(site, { title: "mistake" }));
    await world.meet();
    const typo = await write(hub, { title: "typo" });
    await world.meet();
    await revert(site, edit);
    await world.meet();
    await revert(hub, typo);
    expect(await title()).toBe("first");
  });
});
