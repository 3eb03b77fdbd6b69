import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import type { Store } from "@concordat/storage";
import { beforeAll, describe, expect, inject, it, onTestFinished, vi } from "vitest";
import { postgresStorage, probePostgres } from "./index.js";
import { type PostgresServer, startPostgres } from "./testing/postgres-server.js";

const key = Buffer.from("key");
const write = (store: Store, value: string): Promise<void> =>
  store.commit({ operations: [{ key, value: Buffer.from(value) }] });
const read = async (store: Store): Promise<string> => Buffer.from((await store.getMany([key]))[0] ?? []).toString();

const open = async (url: string): Promise<Store> => {
  const storage = postgresStorage(url);
  await storage.open();
  onTestFinished(() => storage.close());
  return storage.openStore("main");
};

const hostOf = ({ url }: PostgresServer): string => new URL(url).host;
const urlOf = (hosts: readonly string[], path: string): string => `postgres://concordat@${hosts.join()}/${path}`;

describe.runIf(inject("postgresUrl") !== undefined)("dead, read-only and standby servers", () => {
  let first: PostgresServer;
  let second: PostgresServer;

  beforeAll(async () => {
    const start = async () => (await startPostgres({ fsync: false })) as PostgresServer;
    [first, second] = await Promise.all([start(), start()]);
    return () => Promise.all([first.stop(), second.stop()]);
  });

  const setReadOnly = async (database: string, value: "on" | "off", sessions = "concordat %"): Promise<void> => {
    await first.query(`ALTER DATABASE ${database} SET default_transaction_read_only = ${value}`);
    await first.query(`SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity
      WHERE datname = '${database}' AND application_name LIKE '${sessions}'`);
  };

  /** Starts a host that accepts connections and never responds, like a machine that has died. */
  const startDeadHost = async (onConnection: () => void): Promise<string> => {
    const dead = createServer((client) => {
      client.on("error", () => undefined).resume();
      onConnection();
    }).listen(0, "127.0.0.1");
    onTestFinished(() => void dead.close());
    await once(dead, "listening");
    return `127.0.0.1:${(dead.address() as AddressInfo).port}`;
  };

  it("waits for an unresponsive first host only on the first connection", async () => {
    let tries = 0;
    const dead = await startDeadHost(() => {
      tries += 1;
    });
    const store = await open(urlOf([dead, hostOf(first)], "postgres?schema=dead&connect_timeout=5"));
    await write(store, "written");
    expect(await Promise.all([read(store), read(store), read(store)])).toEqual(["written", "written", "written"]);
    expect(tries).toBe(1);
  });

  it("gives up on a host after connect_timeout", async () => {
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
    onTestFinished(() => void vi.useRealTimers());
    const dead = await startDeadHost(() => vi.advanceTimersByTime(2_000));
    await expect(open(urlOf([dead], "postgres?connect_timeout=2"))).rejects.toThrow("timeout expired");
  });

  it("rejects writes but serves reads while the database is read-only, and accepts writes again afterwards", async () => {
    await first.query("CREATE DATABASE closed");
    const url = urlOf([hostOf(first)], "closed");
    const store = await open(url);
    await write(store, "before");
    await setReadOnly("closed", "on");
    expect(await read(store)).toBe("before");
    const error = { code: "store_io", isFinal: false, message: expect.stringContaining("read-only") };
    await expect(write(store, "while closed")).rejects.toMatchObject(error);
    expect(await read(store)).toBe("before");
    expect(await probePostgres(url)).toEqual({ kind: "unclear", message: expect.stringContaining("read-only") });
    await expect(open(`${url}?schema=other`)).rejects.toMatchObject(error);

    await setReadOnly("closed", "off");
    await write(store, "after");
    expect(await read(store)).toBe("after");
  });

  it("with target_session_attrs=read-write, switches away from a read-only host and stops reading from it", async () => {
    for (const server of [first, second]) await server.query("CREATE DATABASE moved");
    // The same calls give the second server the same contents, as a dump and a restore would.
    const copy = postgresStorage(urlOf([hostOf(second)], "moved"));
    await copy.open();
    await write(await copy.openStore("main"), "before");
    await copy.close();
    const store = await open(urlOf([hostOf(first), hostOf(second)], "moved?target_session_attrs=read-write"));
    await write(store, "before");
    expect(await read(store)).toBe("before");

    await setReadOnly("moved", "on", "concordat writer");
    await write(store, "after");
    expect(await read(store)).toBe("after");
    const writers = "SELECT 1 FROM pg_stat_activity WHERE application_name = 'concordat writer'";
    expect(await second.query(writers)).toHaveLength(1);
  });

  it("never uses a standby, even if the URL has no other host", async () => {
    const [settings] = await second.query("SHOW data_directory");
    await second.crash();
    writeFileSync(join(String(settings?.data_directory), "standby.signal"), "");
    await second.restart();
    expect(await probePostgres(second.url)).toEqual({ kind: "unclear", message: expect.stringContaining("standby") });
    await write(await open(urlOf([hostOf(second), hostOf(first)], "postgres?schema=standby")), "on the primary");
  });
});
