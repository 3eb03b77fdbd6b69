import { randomUUID } from "node:crypto";
import { readFile, rm } from "node:fs/promises";
import { postgresStorage } from "@concordat/storage-postgres";
import { type PostgresServer, startPostgres } from "@concordat/storage-postgres/testing";
import { afterAll, afterEach, describe, expect, it } from "vitest";
import { dataOf } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import { expectFilesToSurvive } from "../testing/file-life-cycle.js";
import { fetchOnce } from "../testing/http.js";
import { ImportingNode } from "../testing/importing-node.js";
import { converge, TestNode } from "../testing/node.js";
import { POSTGRES_PROGRAMS, psql } from "../testing/psql.js";
import { startShop } from "../testing/sites.js";

const server = await startPostgres();
if (server === undefined) {
  const message = "PostgreSQL is not installed, and the node on it was not tested: apt-get install postgresql";
  if (process.env.CI === "true") throw new Error(message);
  process.stderr.write(`${message}\n`);
}
afterAll(() => server?.stop());

const created: TestNode[] = [];
afterEach(async () => {
  await Promise.all(created.splice(0).map((node) => node.destroy()));
});

const createNode = async (storage: string): Promise<TestNode> => {
  const node = await TestNode.create();
  created.push(node);
  await node.editConfig((text) => `${text}\n${storage}`);
  return node;
};

const newSchema = (): string => `node_${randomUUID().slice(0, 8)}`;

const onPostgres = ({ url }: PostgresServer, schema = newSchema()): string =>
  `[storage]\ntype = "postgres"\nurl = "${url}?schema=${schema}"\n`;

describe.runIf(server !== undefined)("a node on PostgreSQL", () => {
  const running = server as PostgresServer;

  it("keeps files byte for byte", () =>
    expectFilesToSurvive(() => postgresStorage(`${running.url}?schema=${newSchema()}`)));

  it("imports two editions of a list, and undoes the second", async () => {
    const node = await createNode(onPostgres(running));
    await node.start();
    const desk = new ImportingNode(node);
    const edition = (price: number): string =>
      `name,price\n${Array.from({ length: 600 }, (_, at) => `P${at},${price + at}\n`).join("")}`;
    await desk.import(edition(100), "--key", "name");
    await node.remove(await desk.uuidOf("P7"));
    const before = await desk.content();
    expect(await desk.importEdition(edition(200), "--key", "name")).toContain("599 updated, 0 unchanged, 1 skipped");
    await desk.undo();
    expect(await desk.content()).toEqual(before);
  });

  it("keeps every acknowledged write when killed repeatedly, and verifies its database", async () => {
    const node = await createNode(onPostgres(running));
    node.isProcess = true;
    const acknowledged = new Set<string>();
    for (let cycle = 0; cycle < 2; cycle += 1) {
      await node.start();
      const writers = Array.from({ length: 8 }, () => writeUntilKilled(node, acknowledged));
      const enough = 40 * (cycle + 1);
      while (acknowledged.size < enough) await new Promise((resolve) => setTimeout(resolve, 5));
      await node.stop("SIGKILL");
      await Promise.all(writers);
    }
    await node.start();
    const { stdout } = await node.run("entry", "list", "--json", "--limit", "10000");
    expect([...acknowledged].filter((uuid) => !stdout.includes(uuid))).toEqual([]);
    expect(await node.run("verify")).toMatchObject({ exitCode: 0, stdout: expect.stringContaining("intact") });
  });

  it.for(["database", "db_path"])("does not start without its %s once it has replicated", async (lost) => {
    const schema = newSchema();
    const hub = await createNode(onPostgres(running, schema));
    await hub.start();
    await startShop(hub, "shop-7");
    const product = await hub.put({ area: "all", title: "Tea" });
    await hub.json("backup", "hub.backup");
    await hub.stop();
    if (lost === "db_path") await rm(dataOf(hub), { recursive: true });
    else await hub.editConfig((text) => text.replace(schema, newSchema()));
    await expect(hub.start()).rejects.toMatchObject({ code: "data_missing", exitCode: 78 });
    await hub.json("restore", "hub.backup");
    await hub.start();
    expect(await hub.has(product)).toBe(true);
  });

  it("keeps the SQL table of entries up to date, and drops it when the option is turned off", async () => {
    const schema = newSchema();
    const node = await createNode(onPostgres(running, schema));
    const titles = async () =>
      (await running.query(`SELECT attributes->>'title' AS title FROM ${schema}.entries ORDER BY 1`)).map(
        ({ title }) => title,
      );
    await node.start();
    await node.put({ title: "before it was kept", text: 'a \u0000 b, \\u0000 and \\ud800 as text, "quoted", {1,2}' });
    await node.stop();

    await node.editConfig((text) => `${text}sql_entries = true\n`);
    await node.start();
    expect(await titles()).toEqual(["before it was kept"]);
    const [row] = await running.query(`SELECT attributes->>'text' AS text, created_at FROM ${schema}.entries`);
    expect(row?.text).toBe('a \ufffd b, \\u0000 and \\ud800 as text, "quoted", {1,2}');
    expect(row?.created_at).toBeInstanceOf(Date);
    const kept = await node.put({ title: "kept" });
    const gone = await node.put({ title: "gone" });
    await node.run("entry", "patch", kept, '{"title": "changed", "size": 2}');
    await node.run("entry", "delete", gone);
    expect(await titles()).toEqual(["before it was kept", "changed"]);
    expect(await node.run("compact")).toMatchObject({ exitCode: 0 });
    await node.run("entry", "patch", kept, '{"title": "after compact"}');
    expect(await titles()).toEqual(["after compact", "before it was kept"]);
    await node.run("entry", "patch", kept, '{"title": "changed"}');

    const other = await createNode("");
    await node.addPartner(other);
    await other.addPartner(node);
    await Promise.all([other.start(), node.run("reload")]);
    await other.put({ title: "of another domain" });
    expect((await node.run("refresh-replication-consumer", "--discard-local-changes")).exitCode).toBe(0);
    expect(await titles()).toEqual(["of another domain"]);
    await other.put({ title: "replicated" });
    await converge(other, node);
    expect(await titles()).toEqual(["of another domain", "replicated"]);
    await other.run("schema", "set", "order.state", "default=open");
    await other.put({ title: "with a default", kind: "order" });
    await converge(other, node);
    const shown = `SELECT shown->>'state' AS state FROM ${schema}.entries WHERE shown->>'kind' = 'order'`;
    await eventually(
      () => running.query(shown),
      ([row]) => row?.state === "open",
    );
    expect(await titles()).toHaveLength(3);
    await node.stop();

    await node.editConfig((text) => text.replace("sql_entries = true\n", ""));
    await node.start();
    await expect(titles()).rejects.toThrow(/does not exist/);
    await node.stop();
  });

  it.runIf(POSTGRES_PROGRAMS)("runs the guide's SQL reports across all shops on a second full node", async () => {
    const hq = await createNode("");
    await hq.start();
    expect(await hq.run("schema", "set", "order.state", "default=paid")).toMatchObject({ exitCode: 0 });
    const tea = await hq.put({ kind: "product", area: "all", name: "Tea" });
    const coffee = await hq.put({ kind: "product", area: "all", name: "Coffee" });
    const [seven, nine] = [await startShop(hq, "shop-7"), await startShop(hq, "shop-9")];
    const reports = await createNode(`${onPostgres(running, "reports")}sql_entries = true\n`);
    const { token } = await hq.json<{ token: string }>("invite");
    expect(await reports.run("join", token)).toMatchObject({ exitCode: 0 });
    await reports.start();

    const sell = async (shop: TestNode, lines: readonly object[], state?: string): Promise<void> => {
      const order = await shop.put({ kind: "order", state });
      for (const line of lines) {
        const uuid = await shop.put({ kind: "line", order, ...line });
        await eventually(() => reports.has(uuid), Boolean);
      }
    };
    const teas = (quantity: number) => ({ product: tea, price: 480, quantity });
    await sell(seven, [teas(2), { product: coffee, price: 650, quantity: 1 }]);
    await sell(seven, [teas(1)]);
    await sell(nine, [teas(2)]);
    await sell(nine, [teas(10)], "cancelled");

    const guide = await readFile(new URL("../../../../docs/guides/postgresql.md", import.meta.url), "utf8");
    const section = guide.split("\n## ").find((text) => text.startsWith("Chain-wide reports")) ?? "";
    const blocks = (language: string): string =>
      [...section.matchAll(new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, "gms"))].map(([, code]) => code).join("");
    const linesOf = (text: string): string[] => text.split("\n").flatMap((line) => line.trimEnd() || []);
    expect(blocks("text")).toContain("shop-7");
    expect(linesOf(await psql(running.url, blocks("sql"), "--pset=footer=off"))).toEqual(linesOf(blocks("text")));
    const plan =
      "SET ROLE analyst; SET enable_seqscan = off; EXPLAIN SELECT * FROM reports.entries WHERE attributes->>'kind' = 'order'";
    expect(await psql(running.url, plan)).toContain("_expr_idx");
  });

  it("exits if it can no longer write, and recovers after a restart", async () => {
    const schema = newSchema();
    const node = await createNode(onPostgres(running, schema));
    node.isProcess = true;
    await node.start();
    const kept = await node.put({ title: "acknowledged" });
    // Simulate another node that has opened the same schema without taking the lock.
    await running.query(`UPDATE ${schema}.place SET epoch = epoch + 1`);
    await expect(node.put({ title: "refused" })).rejects.toThrow("storage_failed");
    expect(await node.process.exited()).toBe(1);
    expect(await node.daemon.logged("storage_failed")).toMatchObject({
      level: "fatal",
      code: "store_io",
      msg: expect.stringContaining(schema),
    });
    await node.start();
    expect((await node.run("entry", "get", kept)).exitCode).toBe(0);
    await node.put({ title: "goes on" });
  });

  it("reports a failed connection without showing the password", async () => {
    const node = await createNode('[storage]\ntype = "postgres"\nurl = "postgres://me:hunter2@127.0.0.1:1/absent"\n');
    const { exitCode, stderr } = await node.run("server");
    expect(exitCode).toBe(1);
    expect(stderr).toContain("Cannot open schema concordat on 127.0.0.1:1/absent");
    expect(stderr).not.toContain("hunter2");
  });
});

/** Creates entries sequentially until the node exits, and records the acknowledged ones. */
const writeUntilKilled = async ({ socketPath }: TestNode, acknowledged: Set<string>): Promise<void> => {
  const headers = { "content-type": "application/json" };
  try {
    for (;;) {
      const body = JSON.stringify({ attributes: { title: "durable" } });
      const answer = await fetchOnce({ socketPath, method: "POST", path: "/v1/entries", headers, body });
      if (answer.status === 201) acknowledged.add((JSON.parse(answer.body) as { uuid: string }).uuid);
    }
  } catch {
    // The node was killed.
  }
};
