import { randomUUID } from "node:crypto";
import type { Storage, Store } from "@concordat/storage";
import { afterAll, beforeAll, beforeEach, describe, expect, inject, it } from "vitest";
import { Connection } from "./connection.js";
import { Connector } from "./connector.js";
import { postgresStorage } from "./postgres-storage.js";
import { parseAddress } from "./server-address.js";
import { type PostgresServer, startPostgres } from "./testing/postgres-server.js";

// These tests start their own server, because they crash it.
describe.runIf(inject("postgresUrl") !== undefined)("the writer", () => {
  let server: PostgresServer;
  let url = "";
  let storage: Storage;
  let store: Store;

  beforeAll(async () => {
    server = (await startPostgres({ fsync: false })) as PostgresServer;
  });
  afterAll(() => server.stop());

  beforeEach(async () => {
    url = `${server.url}?schema=writer_${randomUUID().slice(0, 8)}`;
    storage = postgresStorage(url, { lockWaitMs: 200, reconnectMs: 20_000 });
    await storage.open();
    store = await storage.openStore("main");
  });

  const put = (name: string) => store.commit({ operations: [{ key: Buffer.from(name), value: Buffer.from("1") }] });

  const names = async (of: Store): Promise<string[]> => {
    const snapshot = await of.snapshot();
    const { rows } = await snapshot.scan({ from: new Uint8Array(0) }, { rowsMax: 1e6, bytesMax: 1 << 30 });
    await snapshot.close();
    return rows.map(({ key }) => Buffer.from(key).toString());
  };

  /** Terminates the storage's sessions on the server, as a failover or an administrator would. */
  const endSessions = async (): Promise<void> => {
    const administrator = await Connection.open(
      { connector: new Connector(parseAddress(server.url)), answerWaitMs: 10_000 },
      "administrator",
    );
    await administrator.rows(
      "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name LIKE 'concordat %' AND pid <> pg_backend_pid()",
      [],
    );
    await administrator.close();
  };

  it("reconnects whenever its session ends, and neither loses nor repeats a commit", async () => {
    const written: string[] = [];
    for (let round = 0; round < 5; round += 1) {
      const commits = Array.from({ length: 20 }, (_, n) => `${round}/${String(n).padStart(2, "0")}`);
      written.push(...commits);
      const writing = commits.map(put);
      await endSessions();
      await Promise.all(writing);
    }
    expect(await names(store)).toEqual(written);
    await storage.close();
  });

  it("repeats a commit whose session ends before the server has applied it", async () => {
    const blocker = await Connection.open(
      { connector: new Connector(parseAddress(server.url)), answerWaitMs: 10_000 },
      "blocker",
    );
    const schema = new URL(url).searchParams.get("schema");
    const tables = await server.query(`SELECT tablename FROM pg_tables WHERE schemaname = '${schema}'`);
    await blocker.rows("BEGIN", []);
    await blocker.rows(`LOCK ${tables.map(({ tablename }) => `${schema}."${tablename}"`)} IN EXCLUSIVE MODE`, []);
    const writing = put("interrupted");
    const endWaitingSession = () => server.query("SELECT pg_terminate_backend(pid) FROM pg_locks WHERE NOT granted");
    await expect.poll(endWaitingSession).toHaveLength(1);
    await blocker.close();
    await writing;
    expect(await names(store)).toEqual(["interrupted"]);
    await storage.close();
  });

  it("waits for a crashed server, and keeps acknowledged and pending commits", async () => {
    await put("before");
    const writing = Array.from({ length: 50 }, (_, n) => put(`while ${String(n).padStart(2, "0")}`));
    await server.crash();
    const late = put("late");
    await server.restart();
    await Promise.all([...writing, late]);
    expect((await names(store)).length).toBe(52);
    await storage.close();
  });

  it("incarnation() is unchanged after the storage is reopened, and changes after a server restart", async () => {
    const first = await storage.incarnation?.();
    await storage.close();
    await storage.open();
    expect([first?.length !== 0, await storage.incarnation?.()]).toEqual([true, first]);
    await server.crash();
    await server.restart();
    expect(await storage.incarnation?.()).not.toBe(first);
    await storage.close();
  });

  it("rejects commits after another node has opened the schema, even after reconnecting", async () => {
    await put("mine");
    await endSessions();
    const other = postgresStorage(url, { lockWaitMs: 5_000 });
    await other.open();
    await other.close();
    await expect(put("stale")).rejects.toMatchObject({
      code: "store_io",
      message: expect.stringContaining("Another node has opened"),
    });
    await expect(put("stale, too")).rejects.toMatchObject({ code: "store_io", isFinal: true });
    await expect(store.getMany([Buffer.from("mine")])).rejects.toMatchObject({ code: "store_io" });
    await storage.close();

    await other.open();
    expect(await names(await other.openStore("main"))).toEqual(["mine"]);
    await other.close();
  });

  it("rejects commits after another writer has changed the epoch, even if that writer bypassed the lock", async () => {
    await put("mine");
    const otherWriter = await Connection.open(
      { connector: new Connector(parseAddress(server.url)), answerWaitMs: 10_000 },
      "test",
    );
    const { searchParams } = new URL(url);
    await otherWriter.run(`UPDATE ${searchParams.get("schema")}.place SET epoch = epoch + 1`);
    await otherWriter.close();
    await expect(put("stale")).rejects.toMatchObject({ code: "store_io" });
    await storage.close();
    await storage.open();
    expect(await names(await storage.openStore("main"))).toEqual(["mine"]);
    await storage.close();
  });

  it("stops if the server has lost acknowledged commits, as after a failover to a lagging standby", async () => {
    await put("kept");
    await put("lost in the failover");
    await endSessions();
    const standby = await Connection.open(
      { connector: new Connector(parseAddress(server.url)), answerWaitMs: 10_000 },
      "standby",
    );
    await standby.run(`UPDATE ${new URL(url).searchParams.get("schema")}.place SET commits = commits - 1`);
    await standby.close();
    await expect(put("later")).rejects.toMatchObject({
      code: "store_io",
      isFinal: true,
      message: expect.stringContaining("has lost"),
    });
    await storage.close();
  });

  /** Changes the bookkeeping row and then terminates all sessions, to simulate a failover to another server. */
  const failOver = async (change: string): Promise<void> => {
    await server.query(`UPDATE ${new URL(url).searchParams.get("schema")}.place SET ${change}`);
    await endSessions();
  };

  describe.each([
    ["getMany", () => store.getMany([Buffer.from("kept")])],
    ["snapshot", () => store.snapshot()],
    ["names", () => storage.names()],
  ])("calling %s on a new session, before the next commit", (_, read) => {
    it.each([
      ["lacks an acknowledged commit", "commits = commits - 1", "has lost"],
      ["lacks the epoch of this node", "epoch = epoch - 1", "has lost"],
      ["was opened by another node", "epoch = epoch + 1", "nother node"],
    ])("rejects a server that %s", async (_, change, message) => {
      await put("kept");
      await failOver(change);
      const error = { code: "store_io", isFinal: true, message: expect.stringContaining(message) };
      await expect(read()).rejects.toMatchObject(error);
      await expect(put("later")).rejects.toMatchObject(error);
      await storage.close();
    });
  });

  it("reports lost commits, not a takeover by another node, if the server has an older epoch", async () => {
    await failOver("epoch = epoch - 1");
    await expect(put("later")).rejects.toMatchObject({ isFinal: true, message: expect.stringContaining("has lost") });
    await storage.close();
  });

  it("accepts new read sessions while the writer reconnects and commits", async () => {
    for (let round = 0; round < 10; round += 1) {
      await endSessions();
      const reads = Array.from({ length: 4 }, () => store.getMany([Buffer.from("0")]));
      await Promise.all([put(String(round)), ...reads]);
    }
    expect(await names(store)).toHaveLength(10);
    await storage.close();
  });

  it("fails without writing if the server stays down, and works again once the server is back", async () => {
    await storage.close();
    storage = postgresStorage(url, { lockWaitMs: 200, reconnectMs: 300 });
    await storage.open();
    store = await storage.openStore("main");
    const witness = await Connection.open(
      { connector: new Connector(parseAddress(server.url)), answerWaitMs: 10_000 },
      "witness",
    );
    await server.crash();
    // Wait until the lost connection is noticed, because a commit sent before that might still take effect.
    await witness.ended;
    await new Promise((resolve) => setImmediate(resolve));
    await expect(put("nowhere")).rejects.toMatchObject({ code: "store_io", isFinal: false });
    await server.restart();
    await put("there");
    expect(await names(store)).toEqual(["there"]);
    await storage.close();
  });

  it("reports which client holds the schema lock, and reports missing privileges or a missing database", async () => {
    await expect(postgresStorage(url, { lockWaitMs: 50 }).open()).rejects.toMatchObject({
      code: "storage_locked",
      message: expect.stringMatching(/is already in use by a client at 127\.0\.0\.1 \(server process \d+\)/),
    });
    await storage.close();
    const administrator = await Connection.open(
      { connector: new Connector(parseAddress(server.url)), answerWaitMs: 10_000 },
      "administrator",
    );
    await administrator.run("CREATE ROLE nobody LOGIN");
    await administrator.close();
    const denied = postgresStorage(url.replace("concordat@", "nobody@"));
    await expect(denied.open()).rejects.toThrow(/Grant the user CREATE and USAGE/);
    const absent = postgresStorage(server.url.replace("/postgres", "/absent"));
    await expect(absent.open()).rejects.toThrow(/absent.*Create the database/s);
  });
});
