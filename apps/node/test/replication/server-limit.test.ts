import { expect, it } from "vitest";
import { createPair } from "../testing/nodes.js";

it("raise-server-limit reports a partner that has never connected, and raises the limit anyway with --force", async () => {
  const [node, other] = await createPair();
  await node.addPartner(other);
  await node.start();
  const { exitCode, stderr } = await node.run("raise-server-limit");
  expect([exitCode === 0, stderr.includes(other.origin), stderr.includes("--force")]).toEqual([false, true, true]);
  expect(await node.json("raise-server-limit", "--force")).toMatchObject({ serversMax: 10_000_000 });
  expect((await node.run("raise-server-limit")).exitCode).toBe(0);
});
