import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import type { Store } from "@concordat/storage";
import { afterAll, beforeAll, describe, expect, inject, test, vi } from "vitest";
import { postgresStorage } from "./index.js";
import { type PostgresServer, startPostgres } from "./testing/postgres-server.js";

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const write = (store: Store, value: string): Promise<void> =>
  store.commit({ operations: [{ key: bytes("key"), value: bytes(value) }] });
const read = async (store: Store): Promise<string> =>
  new TextDecoder().decode((await store.getMany([bytes("key")]))[0]);

describe.skipIf(inject("postgresUrl") === undefined)("a shared server", () => {
  let server: PostgresServer;

  beforeAll(async () => {
    server = (await startPostgres({ fsync: false })) as PostgresServer;
  });

  afterAll(() => server.stop());

  test("keeps an idle session and its lock despite the server's idle_session_timeout", async () => {
    await server.query("ALTER ROLE concordat SET idle_session_timeout = '200ms'");
    const url = `${server.url}?schema=idle`;
    const storage = postgresStorage(url);
    await storage.open();
    const store = await storage.openStore("main");
    await write(store, "before");
    const sessions = async () =>
      (await server.query("SELECT 1 FROM pg_stat_activity WHERE application_name = 'concordat writer'")).length;
    // This wait is long enough for the server to end sessions that have not disabled the timeout.
    const other = await server.query("SELECT pg_sleep(0.6)");
    expect([other.length, await sessions()]).toEqual([1, 1]);
    await expect(postgresStorage(url, { lockWaitMs: 50 }).open()).rejects.toMatchObject({ code: "storage_locked" });
    await write(store, "after");
    await storage.close();
    await server.query("ALTER ROLE concordat RESET idle_session_timeout");
  });

  test("keeps a dropped database's table while a query reads it, without blocking writes", async () => {
    const storage = postgresStorage(`${server.url}?schema=dropped`);
    await storage.open();
    const old = await storage.openStore("old");
    await write(old, "old");
    const store = await storage.openStore("new");
    await storage.makeCurrent("new");
    await old.close();
    const tables = async () =>
      (
        await server.query(
          "SELECT relname FROM pg_class WHERE relname ~ '^rows_' AND relnamespace = 'dropped'::regnamespace AND relkind = 'r'",
        )
      ).length;
    let isRead = true;
    const report = server
      .query("BEGIN; LOCK TABLE dropped.rows_1 IN ACCESS SHARE MODE; SELECT pg_sleep(3); COMMIT")
      .finally(() => {
        isRead = false;
      });
    await vi.waitFor(async () =>
      expect(await server.query("SELECT 1 FROM pg_locks WHERE relation = 'dropped.rows_1'::regclass")).toHaveLength(1),
    );
    await storage.drop("old");
    await write(store, "written meanwhile");
    expect([isRead, await tables(), await storage.names()]).toEqual([true, 2, ["new"]]);
    await report;
    await storage.close();
    await storage.open();
    await vi.waitFor(async () => expect(await tables()).toBe(1));
    expect(await read(await storage.openStore("new"))).toBe("written meanwhile");
    await storage.close();
  });

  test("replaces a connection that stops responding, so that no call hangs", async () => {
    const between = await silentProxy(Number(new URL(server.url).port));
    const url = new URL(`${server.url}?schema=silent`);
    url.port = String(between.port);
    const storage = postgresStorage(url.href, { answerWaitMs: 200, reconnectMs: 5_000 });
    await storage.open();
    const store = await storage.openStore("main");
    await write(store, "before");
    between.silence();
    await Promise.all([write(store, "after"), read(store)]);
    expect(await read(store)).toBe("after");
    await storage.close();
    between.close();
  });
});

/**
 * Starts a proxy that forwards data until `silence` is called. Existing connections then stay open but carry no data.
 */
const silentProxy = async (port: number) => {
  const pairs: [Socket, Socket][] = [];
  const server = createServer((near) => {
    const far = connect(port, "127.0.0.1");
    pairs.push([near, far]);
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const)
      from
        .on("error", () => undefined)
        .on("close", () => to.destroy())
        .pipe(to);
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  return {
    port: (server.address() as AddressInfo).port,
    silence: () => {
      for (const [near, far] of pairs.splice(0)) {
        near.unpipe(far).resume();
        far.unpipe(near).resume();
      }
    },
    close: () => server.close(),
  };
};
