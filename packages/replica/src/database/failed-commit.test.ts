import { expect, onTestFinished, test } from "vitest";
import { fillingDisk } from "../testing/filling-disk.js";
import { closeAll, partner, refreshFrom, restart, testNode } from "../testing/test-topology.js";

test("an acknowledgement survives a restart even if the first commit that contains it fails", async () => {
  const storage = fillingDisk();
  const [a, b] = [await testNode("a", { storage }), await testNode("b")];
  onTestFinished(() => closeAll([a, b]));
  await refreshFrom(b, a);
  await a.replica.create({});
  a.replica.setPartners([partner(a, b)]);
  b.replica.setPartners([partner(b, a)]);
  expect(await a.replica.waitUntilSent()).toEqual({ kind: "sent" });
  for (const { replica } of [a, b]) replica.setPartners([]);

  a.clock.advance(60_000);
  storage.commitsLeft = 0;
  await expect(a.replica.create({})).rejects.toMatchObject({ code: "store_full" });
  storage.commitsLeft = Number.POSITIVE_INFINITY;
  await restart(a);
  expect(await a.replica.unsent()).toMatchObject({ entries: 0 });
});
