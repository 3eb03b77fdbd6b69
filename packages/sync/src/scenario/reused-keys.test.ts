// A task moves from the north shop to the south shop. North's site, which does not remember the task, saves its key again
// and derives the same UUID. The hub must keep south's task unchanged.
import { REMOVE } from "@concordat/replica";
import { describe, expect, onTestFinished, test } from "vitest";
import { SyncWorld, type TestNode } from "../testing/sync-world.js";

const save = ({ db }: TestNode, title: string) => db.kinds.task.save({ area: "north", code: "12", title });
const titlesAt = async ({ db }: TestNode) => (await db.kinds.task.query()).entries.map((one) => one.attributes.title);

describe("a site that reuses a key", () => {
  const setUp = async () => {
    const world = new SyncWorld({ replica: { area: "area" } });
    onTestFinished(() => world.close());
    const [hub, lagging] = [await world.addNode(), await world.addNode()];
    const north = await world.addNode({ site: { reads: ["north"], writes: ["north"], gives: ["*"] } });
    const south = await world.addNode({ site: { reads: ["south"], writes: ["south"] } });
    lagging.admit(north);
    const move = async (author: TestNode): Promise<void> => {
      const uuid = await save(author, "first");
      if (author !== hub) await world.pull(hub, author);
      await hub.db.kinds.task.modify(uuid, { area: "south" });
      world.nowMs += 1_000;
    };
    /** Moves north's task, and replaces north's computer under the same name. */
    const replaced = async (source = hub): Promise<TestNode> => {
      await move(north);
      const spare = await world.addCluster({ ...north.options, origin: north.origin });
      await world.copy(spare, source, { discardLocalChanges: true });
      return spare;
    };
    const outcome = async (site: TestNode, via = hub) => {
      await world.pull(via, site);
      await world.pull(hub, lagging);
      await world.pull(lagging, hub);
      await world.pull(site, via);
      await world.pull(south, hub);
      return [
        await titlesAt(site),
        await titlesAt(south),
        (await hub.db.conflicts()).conflicts.map(({ kind }) => kind),
      ];
    };
    return { world, hub, lagging, north, move, replaced, outcome };
  };

  test.for(["second", "first"])("keeps its own task %j after it was replaced under the same name", async (title) => {
    const { outcome, replaced } = await setUp();
    const spare = await replaced();
    await save(spare, title);
    expect(await outcome(spare)).toEqual([[title], ["first"], ["creation"]]);
  });

  test("keeps its own task if it sends the task to a hub that lacks the first one", async () => {
    const { lagging, outcome, replaced } = await setUp();
    const spare = await replaced(lagging);
    await save(spare, "second");
    expect(await outcome(spare, lagging)).toEqual([["second"], ["first"], ["creation"]]);
  });

  test("keeps its own task if that task is dated before the move", async () => {
    const { hub, move, north, outcome, world } = await setUp();
    await save(north, "second");
    world.nowMs += 1_000;
    await move(hub);
    expect(await outcome(north)).toEqual([["second"], ["first"], ["creation"]]);
  });

  test.for([
    { area: "archive", isKnown: false, listed: ["creation"] },
    { area: "archive", isKnown: true, listed: ["creation"] },
    { area: "south", isKnown: false, listed: ["waiting"] },
    { area: "south", isKnown: true, listed: ["creation", "waiting"] },
  ])("changes nothing by giving its task away: %j", async ({ area, isKnown, listed }) => {
    const { outcome, replaced, world } = await setUp();
    const spare = await replaced();
    const uuid = await save(spare, "second");
    if (isKnown) await outcome(spare);
    world.nowMs += 1_000;
    await spare.db.kinds.task.modify(uuid, { area });
    const [, inSouth, conflicts] = await outcome(spare);
    expect([inSouth, conflicts?.toSorted()]).toEqual([["first"], listed]);
  });
});

test("a reused key inherits no reference once the references that the hub lists are removed", async () => {
  const world = new SyncWorld({ replica: { area: "area" } });
  onTestFinished(() => world.close());
  const hub = await world.addNode();
  const first = await save(hub, "first");
  const referrer = await hub.db.kinds.task.create({ area: "south", title: "blocked", blockedBy: first });
  await hub.db.kinds.task.modify(first, { area: "archive" });
  await hub.db.delete(first);
  const { conflicts } = await hub.db.conflicts();
  expect(conflicts).toMatchObject([{ kind: "reference", uuid: referrer }]);
  await hub.db.kinds.task.modify(referrer, { blockedBy: REMOVE });
  const north = await world.addNode({ site: { reads: ["north"], writes: ["north"] } });
  expect(await save(north, "second")).toBe(first);
  await world.meet();
  expect((await hub.db.kinds.task.get(referrer))?.attributes.blockedBy).toBeUndefined();
});
