// Tests a refresh on a node whose clock is so far behind that another node's correct change seems to be in the future.
import { expect, onTestFinished, test } from "vitest";
import {
  closeAll,
  expectConverged,
  heal,
  pullOnce,
  refreshFrom,
  type TestNode,
  topology,
} from "../testing/test-topology.js";

const HOUR_MS = 3_600_000;

test.for([
  { stepsBack: "during the copy", supplierHasChange: true },
  { stepsBack: "during the copy", supplierHasChange: false },
  { stepsBack: "before the copy", supplierHasChange: false },
])("a refresh keeps an unsent edit if the clock steps back: %o", async ({ stepsBack, supplierHasChange }) => {
  const nodes = (await topology(["laptop", "supplier", "third"])) as [TestNode, TestNode, TestNode];
  onTestFinished(() => closeAll(nodes));
  const [laptop, supplier, third] = nodes;
  const order = await laptop.replica.create({ status: "new" });
  await heal(nodes);
  for (const { clock } of nodes) clock.micros += 2 * HOUR_MS * 1_000;
  await third.replica.modify(order, { status: "shipped" });
  for (const consumer of supplierHasChange ? [laptop, supplier] : [laptop]) await pullOnce(consumer, third);
  await laptop.replica.modify(order, { isPaid: true });

  const correctMicros = laptop.clock.micros;
  const stepBack = (): void => {
    laptop.clock.micros = correctMicros - HOUR_MS * 1_000;
  };
  if (stepsBack === "before the copy") stepBack();
  const outcome = await refreshFrom(laptop, supplier, { onProgress: stepBack });
  expect(outcome).toMatchObject({ kind: "refreshed", discarded: 0 });

  laptop.clock.micros = correctMicros;
  await heal(nodes);
  expect((await supplier.replica.get(order))?.attributes).toEqual({ status: "shipped", isPaid: true });
  await expectConverged(nodes);
});
