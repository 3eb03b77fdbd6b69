// The first test covers the main use case for history. A script with an API token deletes 500 of 2,050 products and
// sets 500 prices to 0. Work continues on the other two nodes, and then two operators revert the script's changes at
// the same time.
import { randomUUID } from "node:crypto";
import { rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { EntryJson, HistoryPageJson, RevertOutcomeJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { fetchOnce } from "../testing/http.js";
import { converge, type TestNode } from "../testing/node.js";
import { createLine, createNode, createPair, createSyncedPair } from "../testing/nodes.js";

const SCHEMA = '\n[attributes.stock]\nmerge = "counter"\n[attributes.tags]\nmerge = "set"\n';

/** Replaces the node's files with new ones created by `concordat init`. */
const init = async (node: TestNode, ...options: string[]): Promise<void> => {
  for (const name of ["server.toml", "data"]) await rm(join(node.directory, name), { recursive: true });
  expect(await node.run("init", "--origin", node.origin, ...options)).toMatchObject({ exitCode: 0 });
  await node.editConfig((text) => text + SCHEMA);
};

const startWithHistory = async (): Promise<TestNode> => {
  const node = await createNode();
  await init(node);
  await node.start();
  return node;
};

const joinCluster = async (node: TestNode, member: TestNode): Promise<void> => {
  const { token } = await member.ask<{ token: string }>("POST", "/v1/admin/invitations", {});
  expect(await node.run("join", token)).toMatchObject({ exitCode: 0 });
  await node.start();
};

const transact = (node: TestNode, operations: readonly object[]) =>
  node.ask("POST", "/v1/transactions", { operations });

/** Waits until the nodes have the same version vector, which is cheaper to poll than their digests. */
const exchangeAll = (nodes: readonly TestNode[]) =>
  eventually(
    () => Promise.all(nodes.map((node) => node.status())),
    ([first, ...others]) => others.every(({ ruv }) => isDeepStrictEqual(ruv, first?.ruv)),
  );

const attributesByUuid = async (node: TestNode): Promise<Record<string, unknown>> => {
  const lines = (await node.export()).split("\n").filter(Boolean);
  return Object.fromEntries(
    lines.map((line) => JSON.parse(line) as EntryJson).map((one) => [one.uuid, one.attributes]),
  );
};

const historyOf = async (node: TestNode, query = "") =>
  (await node.ask<HistoryPageJson>("GET", `/v1/history?${query}`)).transactions;

it("a single revert undoes a script's erroneous writes on three nodes, and preserves all later changes", async () => {
  const nodes = await createLine();
  const [a, b, c] = nodes;
  const port = await freePort();
  await init(a, "--bindaddress", `127.0.0.1:${port}`);
  await a.start();
  for (const node of [b, c]) await joinCluster(node, a);

  const product = (index: number) => ({
    uuid: randomUUID(),
    attributes: { name: `product ${index}`, price: 100 + index, stock: 50, tags: ["new"] },
  });
  const products = Array.from({ length: 2_050 }, (_, index) => product(index));
  const create = (from: number, to: number) => products.slice(from, to).map((one) => ({ op: "create", ...one }));
  await transact(a, create(0, 2_000));
  await exchangeAll(nodes);

  const token = (await a.run("token", "create", "price-job", "--scope", "write")).stdout.trim();
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  for (const operations of [
    products.slice(0, 500).map(({ uuid }) => ({ op: "delete", uuid })),
    products.slice(500, 1_000).map(({ uuid }) => ({ op: "patch", uuid, attributes: { price: 0 } })),
  ]) {
    const body = JSON.stringify({ operations });
    expect(await fetchOnce({ port, method: "POST", path: "/v1/transactions", headers, body })).toMatchObject({
      status: 200,
    });
  }
  await exchangeAll(nodes);

  // `products` tracks the values that the entries would have if the script had never run.
  type Attributes = (typeof products)[number]["attributes"];
  const work = (node: TestNode, from: number, to: number, changes: object, result: Partial<Attributes>) => {
    const some = products.slice(from, to);
    for (const { attributes } of some) Object.assign(attributes, result);
    return transact(
      node,
      some.map(({ uuid }) => ({ op: "modify", uuid, attributes: changes })),
    );
  };
  await work(b, 975, 1_275, { price: 650 }, { price: 650 });
  await work(c, 600, 1_300, { stock: { increment: -3 } }, { stock: 47 });
  await work(b, 900, 1_050, { tags: { add: ["sale"] } }, { tags: ["new", "sale"] });
  await transact(c, create(2_000, 2_050));
  await exchangeAll(nodes);

  const listed = await b.run("history", "--since", "1h", "--by", "token price-job");
  expect(listed.stdout.trim().split("\n").slice(1)).toEqual([
    expect.stringMatching(`token price-job +localhost:${a.port} +changed price of 500 entries$`),
    expect.stringMatching(`token price-job +localhost:${a.port} +deleted 500 entries$`),
  ]);
  const [deleted, repriced] = [products[0], products[999]] as [ReturnType<typeof product>, ReturnType<typeof product>];
  expect((await c.run("history", repriced.uuid)).stdout).toMatch(/price 0 → 650\n.*token price-job.*price 1099 → 0\n/);
  const [creation] = await historyOf(c, "order=oldest&limit=1");
  expect(await c.json("entry", "get", deleted.uuid, "--at", creation?.at ?? "")).toMatchObject(deleted);
  expect((await c.run("history", "--deleted", "--limit", "1000")).stdout).toContain('"name":"product 0"');

  const revert = ["revert", "--by", "token price-job", "--since", "1h"];
  const plan = { returned: 500, changed: 475, deleted: 0, skipped: 25 };
  const digest = await b.digest();
  expect(await b.json(...revert, "--dry-run")).toMatchObject(plan);
  expect(await b.run(...revert)).toMatchObject({ exitCode: 5, stdout: expect.stringContaining("475 entries") });
  expect(await b.digest()).toBe(digest);

  // Neither node receives the other's revert until both reverts are done.
  expect(await c.run("pause", "--all")).toMatchObject({ exitCode: 0 });
  expect(await b.json(...revert, "--yes")).toMatchObject(plan);
  const apart = await c.run(...revert, "--yes", "--json");
  expect(JSON.parse(apart.stdout)).toMatchObject(plan);
  expect(apart.stderr).toContain(a.origin);
  expect(await c.run("resume", "--all")).toMatchObject({ exitCode: 0 });
  await exchangeAll(nodes);
  await converge(...nodes);

  const expected = Object.fromEntries(products.map(({ uuid, attributes }) => [uuid, attributes]));
  for (const node of nodes) expect(await attributesByUuid(node)).toEqual(expected);
  expect(await a.json(...revert, "--yes")).not.toHaveProperty("revert");
  expect((await historyOf(a, "limit=1"))[0]?.by).toMatch(/^cli \S+/);
});

it("history remains disabled when a new node joins an existing cluster, and one command enables it on all nodes", async () => {
  const [old, added] = await createPair();
  await old.start();
  await old.put({ title: "before" });
  await init(added);
  await added.start();
  expect((await added.status()).history?.enabled).toBe(true);
  await added.stop();
  await joinCluster(added, old);
  await added.put({ title: "not recorded" });
  await converge(old, added);
  for (const node of [old, added]) {
    expect((await node.run("status")).stdout).toContain("history off");
    const { exitCode, stderr } = await node.run("history", "--json");
    expect({ exitCode, ...JSON.parse(stderr) }).toMatchObject({ exitCode: 1, error: { code: "history_off" } });
  }

  const settingAt = (enabled: boolean) =>
    eventually(
      () => added.status(),
      ({ history }) => history?.enabled === enabled,
    );
  await old.json("history", "on", "--max-size", "2GiB", "--exclude-kinds", "reading");
  expect((await settingAt(true)).history).toMatchObject({ bytesMax: 2 * 1024 ** 3, excludedKinds: ["reading"] });
  const uuid = await added.put({ title: "recorded" });
  await added.put({ kind: "reading" });
  await old.json("history", "off");
  await settingAt(false);
  await added.restart();
  await added.put({ title: "not recorded" });
  expect((await historyOf(added)).flatMap(({ entries }) => entries)).toMatchObject([{ uuid }]);
});

it("history=false excludes an attribute from the history, whether it is set by command or in server.toml", async () => {
  const [a, b] = await createSyncedPair("", "[attributes.pin]\nhistory = false\n");
  await a.json("history", "on");
  await a.json("schema", "set", "password", "history=false");
  const uuid = await a.put({ name: "Ann", password: "first secret", pin: "first secret" });
  await a.patch(uuid, { name: "Anne", password: "second", pin: "second" });
  await converge(a, b);
  for (const node of [a, b]) {
    const records = JSON.stringify(await historyOf(node));
    expect(records).toContain('"Ann"');
    expect(records).not.toContain("first secret");
  }
  await a.json("schema", "set", "password", "history=true");
  await a.patch(uuid, { password: "third" });
  expect(JSON.stringify(await historyOf(a, "limit=1"))).toContain("third");
});

it.each([
  ["a revert", ["revert"]],
  ["an undo", ["undo"]],
  ["a revert and then an undo", ["revert", "undo"]],
  ["an undo and then a revert", ["undo", "revert"]],
])("%s of an import restores the earlier values, and subtracts its increments once", async (_, steps) => {
  const node = await startWithHistory();
  const uuid = await node.put({ name: "Tea", price: 480, stock: 10 });
  const before = await attributesByUuid(node);
  const rows = [{ uuid, attributes: { name: "Tea", price: 0, stock: 3 } }, { attributes: { name: "Cocoa" } }];
  await writeFile(join(node.directory, "prices.ndjson"), rows.map((row) => JSON.stringify(row)).join("\n"));
  expect(await node.run("import", "prices.ndjson", "--apply-edits", "--no-key", "--yes")).toMatchObject({
    exitCode: 0,
  });
  const [{ by = "" } = {}] = await historyOf(node);
  expect(by).toMatch(/^import [\da-f-]{36} prices\.ndjson$/);
  const revert = ["revert", "--by", by.replace(" prices.ndjson", "")];
  for (const step of steps)
    expect(await node.run(...(step === "undo" ? ["import", "--undo"] : revert), "--yes")).toMatchObject({
      exitCode: 0,
    });
  expect(await attributesByUuid(node)).toEqual(before);
});

it("revert rejects a selection that is empty or matches nothing, and a revert can itself be reverted", async () => {
  const node = await startWithHistory();
  const uuid = await node.put({ price: 480 });
  await node.json("entry", "patch", uuid, '{"price": 0}');
  for (const [exitCode, ...args] of [
    [2],
    [2, "--by", ""],
    [2, "--since", "noon"],
    [1, "--by", "token nobody"],
    [1, "00000000"],
  ] as const)
    expect(await node.run("revert", ...args, "--yes"), args.join(" ")).toMatchObject({ exitCode });
  const [mistake] = await historyOf(node, "by=cli");
  expect((await node.run("history", mistake?.shortId ?? "")).stdout).toContain(`${uuid}  price 480 → 0`);
  const { revert } = await node.json<RevertOutcomeJson>("revert", mistake?.shortId ?? "", "--yes");
  expect((await node.entry(uuid)).attributes).toEqual({ price: 480 });
  await node.json("revert", revert?.shortId ?? "", "--yes");
  expect((await node.entry(uuid)).attributes).toEqual({ price: 0 });
});

it("`history` shows every entry of a multi-page transaction, and suggests similar actor names", async () => {
  const node = await startWithHistory();
  const operations = Array.from({ length: 4 }, () => ({ op: "create", attributes: { data: "x".repeat(1_500_000) } }));
  const { transactionId } = await node.ask<{ transactionId: string }>("POST", "/v1/transactions", { operations });
  const { transactions } = await node.ask<HistoryPageJson>("GET", "/v1/history");
  expect(transactions).toMatchObject([{ entriesNext: 3 }]);
  const shown = await node.json<HistoryPageJson["transactions"][number]>("history", transactionId);
  expect([shown.entries.length, shown.entriesNext]).toEqual([4, undefined]);

  await node.json("entry", "put", "{}");
  expect((await node.run("history", "--by", "CLI")).stderr).toContain('"cli"');
});
