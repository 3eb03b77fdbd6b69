import { join } from "node:path";
import type { HistoryPageJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { exchangeBootMarker } from "../testing/boot-marker.js";
import { MovableClock } from "../testing/clock-shift.js";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";
import { siteIs, startHeadquarters, startShop } from "../testing/sites.js";

const newestIdAt = async (node: TestNode): Promise<string> =>
  (await node.ask<HistoryPageJson>("GET", "/v1/history?limit=1")).transactions[0]?.shortId ?? "";

it("history and revert recognise a site, even if it follows a different full node", async () => {
  const [a, b] = await startHeadquarters();
  await a.json("history", "on");
  const shop = await startShop(a, "shop-7");
  const [hub, other] = (await shop.status()).site?.follows === a.origin ? [a, b] : [b, a];
  const write = async (from: TestNode, to: TestNode, attributes: Record<string, string>): Promise<void> => {
    const uuid = await from.put(attributes);
    await eventually(() => to.has(uuid), Boolean);
  };
  await write(hub, shop, { area: "all", title: "price list" });
  const id = await newestIdAt(hub);
  await write(shop, other, { title: "order" });
  const { writerUuid } = await shop.status();
  await shop.stop();
  await exchangeBootMarker(join(shop.directory, "data"), "");
  await shop.start();
  await write(shop, other, { title: "order after a reboot" });
  expect((await shop.status()).writerUuid).not.toBe(writerUuid);
  await siteIs(other, "shop-7", ({ isOnline }) => isOnline);

  for (const node of [hub, other])
    expect.soft(await node.run("revert", id, "--dry-run")).toMatchObject({ exitCode: 0, stderr: "" });

  for (const command of [
    ["revert", id, "--dry-run"],
    ["history", id],
  ]) {
    const { exitCode, stderr } = await shop.run(...command);
    expect.soft(exitCode).toBe(1);
    expect.soft(stderr).toMatch(/A site only has the history records.*Run the command on a full node/s);
    expect.soft(stderr).not.toContain("no such transaction");
  }
  expect
    .soft((await hub.run("history", "00000000")).stderr)
    .toMatch(/^concordat: The history has no transaction 00000000\. Its record may have expired/);

  await shop.stop();
  for (const node of [hub, other]) await siteIs(node, "shop-7", ({ isOnline }) => !isOnline);
  // Restart the site's hub, so that the hub no longer has a connection from which it could learn the site's server
  // UUID.
  await hub.restart();
  for (const node of [hub, other]) {
    expect.soft((await node.run("history")).stdout.match(/ shop-7 +created /g)).toHaveLength(2);
    expect.soft((await node.run("revert", id, "--dry-run")).stderr).toContain("shop-7 (writes received up to");
  }
});

it("revert --since warns about earlier transactions that were made while the clock was reset", async () => {
  const node = await createNode();
  const clock = new MovableClock(0);
  node.clock = clock;
  await node.start();
  await node.json("history", "on");
  await node.put({ title: "before the power cut" });
  const [first] = (await node.ask<HistoryPageJson>("GET", "/v1/history")).transactions;
  const since = new Date(Date.now() + 60_000).toISOString();
  const warnings = async () =>
    (await node.run("revert", "--by", first?.by ?? "", "--since", since, "--dry-run")).stderr;
  expect(await warnings()).not.toContain("clock");
  clock.secondsAhead = -200;
  for (const title of ["one", "two"]) await node.put({ title });
  expect(await warnings()).toContain("clock had been reset");
});
