// A proxy sends one request to two nodes, of which one rejects the transaction and the other applies it.
import type { SyncRequest } from "@concordat/client/protocol";
import { expect, test } from "vitest";
import { oneDevice, syncWithin } from "../testing/one-device.js";
import type { NodeOptions, TestNode } from "../testing/sync-world.js";

const REPORT = expect.stringMatching(/applied a transaction that another node has rejected \(user "ann" at [^,]*\)/);
const NORTH = { reads: ["north"], writes: ["north"] };

const lossesOf = (...nodes: TestNode[]) => nodes.flatMap(({ db }) => db.status().losses ?? []);

/** Queues a vote that only `rejecting` rejects. */
const setUp = async (options: NodeOptions = {}) => {
  const { db, device, id, node: hub, world } = await oneDevice(1, options.site && { replica: { area: "area" } });
  world.grant("ann", ["north"]);
  const [rejecting, accepting] = [await world.addNode(options), await world.addNode(options)];
  device.node = rejecting;
  await db.sync();
  await db.kinds.task.modify(id, { votes: { increment: 1 }, title: "Mine" });
  await rejecting.db.kinds.task.modify(id, { title: "Theirs" });
  /** Sends the next request that `isChosen` accepts to the accepting node too. */
  const duplicate = (isChosen: (request: SyncRequest) => boolean, afterwards?: () => Promise<unknown> | undefined) => {
    let isDone = false;
    device.prepare = async (request) => {
      if (isDone) await afterwards?.();
      else if (isChosen(request)) {
        isDone = true;
        await accepting.post("ann", request as never);
      }
      return request;
    };
  };
  const retry = async () => {
    await db.retry(db.status().rejected[0]?.id as never);
    await syncWithin(db, 4);
    await world.meet();
  };
  const votes = async () => (await hub.db.kinds.task.get(id))?.attributes.votes;
  return { accepting, db, device, duplicate, hub, rejecting, retry, votes, world };
};

const hasWrites = ({ writes }: SyncRequest): boolean => writes.length > 0;

test.for(
  ["before the placeholder", "before the retry", "after the retry"].flatMap((when) => [
    { when, role: "full nodes", site: undefined },
    { when, role: "sites", site: NORTH },
  ]),
)("an applied rejection is reported if two $role meet $when", async ({ site, when }) => {
  const { accepting, db, duplicate, hub, rejecting, retry, votes, world } = await setUp({ site });
  duplicate(hasWrites, () => (when === "before the placeholder" ? world.meet() : undefined));
  await syncWithin(db, 4);
  if (when === "before the retry") await world.meet();
  await retry();
  // A total that was written without the original hides the original.
  expect(await votes()).toBe(when === "after the retry" ? 1 : 2);
  expect(lossesOf(rejecting)).toMatchObject([{ message: REPORT }]);
  await hub.db.acknowledgeLoss(lossesOf(rejecting)[0]?.id as string);
  await world.meet();
  expect(lossesOf(hub, rejecting, accepting, await world.addNode())).toEqual([]);
});

test("the node that has applied the transaction reports its placeholder", async () => {
  const { accepting, db, device, duplicate, world } = await setUp();
  duplicate(hasWrites, async () => {
    device.node = accepting;
    await world.meet();
  });
  await syncWithin(db, 4);
  expect(lossesOf(accepting)).toMatchObject([{ message: REPORT }]);
});

test("a placeholder that reaches two nodes is not reported", async () => {
  const { accepting, db, duplicate, hub, rejecting, retry, votes } = await setUp();
  duplicate(({ writes }) => writes[0]?.operations?.length === 0);
  await syncWithin(db, 4);
  await retry();
  expect([await votes(), lossesOf(hub, rejecting, accepting)]).toEqual([1, []]);
});

test("a rejection that the client lists with mayHaveBeenApplied is not reported", async () => {
  const { accepting, db, device, hub, rejecting, retry, votes } = await setUp();
  device.prepare = async (request) => {
    await accepting.post("ann", request as never);
    throw new TypeError("The response is lost.");
  };
  await db.sync().catch(() => undefined);
  device.prepare = async (request) => request;
  await syncWithin(db, 4);
  expect(db.status().rejected).toMatchObject([{ mayHaveBeenApplied: true }]);
  await retry();
  expect([await votes(), lossesOf(hub, rejecting, accepting)]).toEqual([1, []]);
});
