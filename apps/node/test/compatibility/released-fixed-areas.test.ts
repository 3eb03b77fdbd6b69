// Version 0.10.0 ignores the rule `fixed`. A cluster that still has such nodes must converge, must enforce the rule
// against their sites, and must tell the operator where the rule does not hold.
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";
import { holdsItsPart, shopToken } from "../testing/sites.js";

let directory: string;

beforeAll(async () => {
  directory = await unpackProgram("7339533");
});

afterAll(() => rm(directory, { recursive: true }));

const applyKinds = async (node: TestNode, area: object): Promise<void> => {
  const file = join(node.directory, "kinds.json");
  await writeFile(file, JSON.stringify({ order: { area }, line: { order: { reference: "order", belongs: true } } }));
  await node.json("schema", "apply", file);
};

const startHub = async (): Promise<TestNode> => {
  const hub = await createNode();
  await hub.start();
  await applyKinds(hub, { type: "string", fixed: true });
  return hub;
};

const reports = (node: TestNode, code: string): Promise<unknown> =>
  eventually(
    () => node.status(),
    ({ conditions = [] }) => conditions.some((one) => one.code === code),
  );

it("a hub holds back the moves of an older site, and the older version opens the hub's files", async () => {
  const hub = await startHub();
  const shop = await createCaller("north");
  shop.program = commandLineOf(directory);
  expect(await shop.run("join", await shopToken(hub, "north"))).toMatchObject({ exitCode: 0 });
  await shop.start();
  const known = await shop.put({ kind: "order" });
  await holdsItsPart(shop, hub);
  await hub.pause(shop);
  const unsent = await shop.put({ kind: "order" });
  for (const order of [known, unsent]) {
    await shop.put({ kind: "line", order });
    await shop.patch(order, { area: "south", text: "edited" });
  }
  await hub.resume(shop);
  await reports(hub, "writes-waiting");
  expect(await hub.has(unsent)).toBe(false);
  expect(await hub.run("conflicts", "resolve", "--kind", "waiting", "--keep", "loser")).toMatchObject({ exitCode: 0 });
  for (const order of [known, unsent])
    expect((await hub.entry(order)).attributes).toMatchObject({ area: "north", text: "edited" });
  await holdsItsPart(shop, hub);

  hub.program = shop.program;
  await hub.restart();
  expect((await hub.verify()).problems).toEqual([]);
  await holdsItsPart(shop, hub);
});

it("an older full node converges, and the operator learns that it ignores and removes the rule", async () => {
  const hub = await startHub();
  const older = await createNode();
  older.program = commandLineOf(directory);
  await older.start();
  expect(await older.run("join", (await hub.json<{ token: string }>("invite")).token)).toMatchObject({ exitCode: 0 });
  await reports(hub, "fixed-areas-unsupported");
  const order = await hub.put({ kind: "order", area: "north" });
  await converge(hub, older);
  await hub.pause(older);
  await hub.put({ kind: "line", order });
  await older.patch(order, { area: "south" });
  await hub.resume(older);
  await converge(hub, older);
  expect((await hub.entry(order)).attributes.area).toBe("south");

  await applyKinds(older, { type: "string", index: true });
  await reports(hub, "fixed-area-removed");
  expect((await hub.run("schema", "set", "order.area", "fixed")).stderr).toContain(older.origin);
  await expect(hub.patch(order, { area: "north" })).rejects.toThrow(/invalid_change/);
  for (const node of [hub, older]) expect((await node.verify()).problems).toEqual([]);
});
