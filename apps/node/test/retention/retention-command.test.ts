import { execFile } from "node:child_process";
import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import type { RetentionAnswer } from "@concordat/daemon";
import { expect, it } from "vitest";
import { dataOf, flipBitIn } from "../testing/damaged-files.js";
import { queryArchive } from "../testing/duckdb.js";
import { eventually } from "../testing/eventually.js";
import { fetchOnce } from "../testing/http.js";
import type { TestNode } from "../testing/node.js";
import { createSyncedPair } from "../testing/nodes.js";
import { addOrderRule, nodeWithOldOrders, ORDER_RULE, putOldOrder } from "../testing/old-orders.js";
import { startUi } from "../testing/ui.js";

const ruleOf = async (node: TestNode) => (await node.json<RetentionAnswer>("retention")).rules[0];
const archiveOf = (node: TestNode): string => join(node.directory, "archive");

const exportOrders = async ({ directory, program }: TestNode, ...more: string[]): Promise<Buffer> => {
  const args = [program, "export", "--parquet", "order", ...more];
  return (await promisify(execFile)(process.execPath, args, { cwd: directory, encoding: "buffer" })).stdout;
};

it("a new rule waits for a confirmation, and the guide's queries cover archived and live orders", async () => {
  const node = await addOrderRule(await nodeWithOldOrders());
  expect(await ruleOf(node)).toMatchObject({ state: "waiting", due: 2 });
  const { body } = await fetchOnce({ socketPath: node.socketPath, path: "/metrics" });
  expect(body).toContain('concordat_condition{code="retention-waiting",severity="degraded"');
  expect(await node.run("retention", "run")).toMatchObject({ exitCode: 5 });
  expect(await node.json("retention", "run", "--yes")).toMatchObject({ rules: [{ lastPass: { deleted: 2 } }] });
  expect(await readdir(join(archiveOf(node), "order"))).toEqual(["2020-01", "2020-02"]);

  const guide = await readFile(new URL("../../../../docs/guides/retention.md", import.meta.url), "utf8");
  const queries = [...guide.matchAll(/```sql\n(.*?)```/gs)].map(([, sql]) => sql);
  const results = async (): Promise<unknown[]> => {
    await writeFile(join(node.directory, "live.parquet"), await exportOrders(node));
    const prefix = `set file_search_path = '${node.directory}';`;
    return Promise.all(queries.map((sql) => queryArchive(archiveOf(node), prefix + sql)));
  };
  const months = [
    { month: "2020-01", cents: 100n },
    { month: "2020-02", cents: 200n },
  ];
  expect(await results()).toEqual([months, [{ orders: 3n, cents: 600n }]]);

  // Reverted orders are both live and archived, and must count once.
  await node.editConfig((text) => text.replace(ORDER_RULE, ""));
  await node.reload();
  expect(await node.json("revert", "--by", "retention", "--since", "1h", "--yes")).toMatchObject({ returned: 2 });
  expect(await node.run("export", "--parquet", "orders")).toMatchObject({
    stdout: "",
    stderr: expect.stringContaining("not declared"),
  });
  const empty = join(node.directory, "empty.parquet");
  await writeFile(empty, await exportOrders(node, "--filter", "cents gt 300"));
  expect(await queryArchive(archiveOf(node), `select cents from '${empty}'`)).toEqual([]);
  await node.stop();
  expect(await results()).toEqual([months, [{ orders: 3n, cents: 600n }]]);
});

it("the report and the Parquet export print the commands that declare missing types", async () => {
  const node = await addOrderRule(await nodeWithOldOrders());
  await node.json("schema", "set", "order.number", "index");
  await node.json("schema", "set", "order.details", "type=json");
  await node.json("schema", "set", "line.order", "reference=order", "belongs=cascade");
  await node.json("schema", "set", "line.sku", "index");
  await putOldOrder(node, { number: "A1" });
  const adviceOf = async (...words: readonly string[]): Promise<string[]> => {
    const { stdout, stderr } = await node.run(...words);
    return [...((stdout + stderr).match(/schema set \S+ \S+/g) ?? [])].sort();
  };
  const command = "schema set order.number type=string";
  expect(await adviceOf("retention")).toEqual(["schema set line.sku type=TYPE", command]);
  expect(await adviceOf("export", "--parquet", "order")).toEqual([command]);
  await node.stop();
  expect(await adviceOf("export", "--parquet", "order")).toEqual([command]);
  await node.start();
  await node.json(...command.split(" "));
  expect(await adviceOf("export", "--parquet", "order")).toEqual([]);
});

it("an empty mount point and another node's marker stop the job, even after a restart", async () => {
  const node = await addOrderRule(await nodeWithOldOrders());
  await node.json("retention", "run", "--yes");
  await rename(archiveOf(node), join(node.directory, "unmounted"));
  await mkdir(archiveOf(node));
  const order = await putOldOrder(node);
  await node.restart();
  const failure = { exitCode: 1, stderr: expect.stringContaining("--take-over") };
  expect(await node.run("retention", "run", "--yes")).toMatchObject(failure);
  expect(await readdir(archiveOf(node))).toEqual([]);
  await writeFile(join(archiveOf(node), "concordat-archive"), "repl://other:8444\n");
  expect(await node.run("retention", "run", "--yes")).toMatchObject(failure);
  expect(await node.has(order)).toBe(true);
  await node.json("retention", "run", "--yes", "--take-over");
  expect(await node.has(order)).toBe(false);
});

it("a damaged node archives nothing, and still owns the archive after its repair", async () => {
  const [node, partner] = await createSyncedPair();
  await node.stop();
  await addOrderRule(await nodeWithOldOrders(node));
  await node.json("retention", "run", "--yes");
  await rm(join(archiveOf(node), "order"), { recursive: true });
  const order = await putOldOrder(node, { note: "precious" });
  await eventually(() => partner.has(order), Boolean);
  await Promise.all([node.stop(), partner.stop()]);
  flipBitIn(dataOf(node), "precious");
  await node.start();
  expect(await ruleOf(node)).toMatchObject({ state: "failed" });
  expect((await node.run("retention", "run", "--yes")).exitCode).not.toBe(0);
  await partner.start();
  await node.refresh();
  await node.json("retention", "run", "--yes");
  expect(await queryArchive(archiveOf(node), 'select _rest from "order"')).toEqual([{ _rest: '{"note":"precious"}' }]);
});

it("reload rejects rules that are misspelled or do not fit the schema", async () => {
  const node = await nodeWithOldOrders();
  const config = await node.config();
  const mistakes = { "archive =": "archiv =", " eq ": " is ", status: "stauts", placedAt: "cents", "1ms": "400" };
  for (const [right, wrong] of Object.entries(mistakes)) {
    await node.writeConfig(config + ORDER_RULE.replace(right, wrong));
    expect((await node.run("reload")).exitCode, wrong).not.toBe(0);
  }
  expect(await ruleOf(node)).toBeUndefined();
});

it("the web UI's overview lists a waiting rule with its remedy", async () => {
  const ui = await startUi(await addOrderRule(await nodeWithOldOrders()), "--no-open");
  try {
    const { path, port, token } = ui;
    const asPage = { origin: `http://127.0.0.1:${port}`, "sec-fetch-site": "same-origin" };
    const session = await fetchOnce({ port, method: "POST", path: `${path}session`, body: token, headers: asPage });
    const headers = { ...asPage, cookie: session.headers["set-cookie"]?.[0]?.split(";")[0] ?? "" };
    const findings = async () =>
      JSON.parse((await fetchOnce({ port, path: `${path}api/overview`, headers })).body).findings;
    const waiting = { code: "retention-waiting", command: expect.stringContaining("retention run") };
    await expect.poll(findings, { timeout: 30_000 }).toContainEqual(expect.objectContaining(waiting));
  } finally {
    await ui.stop();
  }
});
