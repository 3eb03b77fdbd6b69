import { expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { createPair } from "../testing/nodes.js";
import { siteIs, startHeadquarters, startShop } from "../testing/sites.js";

it("raise-server-limit reports a partner that has never connected, and raises the limit anyway with --force", async () => {
  const [node, other] = await createPair();
  await node.addPartner(other);
  await node.start();
  const { exitCode, stderr } = await node.run("raise-server-limit");
  expect([exitCode === 0, stderr.includes(other.origin), stderr.includes("--force")]).toEqual([false, true, true]);
  expect(await node.json("raise-server-limit", "--force")).toMatchObject({ serversMax: 10_000_000 });
  expect((await node.run("raise-server-limit")).exitCode).toBe(0);
});

it("raise-server-limit accepts a site that follows another hub", async () => {
  const [east, west] = await startHeadquarters();
  await startShop(west, "south");
  await siteIs(east, "south", ({ isOnline }) => isOnline);
  await eventually(
    () => east.run("raise-server-limit"),
    ({ exitCode }) => exitCode === 0,
  );
});
