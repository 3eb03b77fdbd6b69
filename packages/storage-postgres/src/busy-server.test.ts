import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";
import type { Store } from "@concordat/storage";
import { afterEach, beforeAll, describe, expect, inject, onTestFinished, test } from "vitest";
import { Connection } from "./connection.js";
import { Connector } from "./connector.js";
import { type PostgresStorageOptions, postgresStorage } from "./index.js";
import { parseAddress } from "./server-address.js";

const postgresUrl = inject("postgresUrl") ?? "";
const key = Buffer.from("key");
const write = (store: Store, value = "value"): Promise<void> =>
  store.commit({ operations: [{ key, value: Buffer.from(value) }] });

type Reader = Pick<Store, "getMany">;
const read = async (from: Reader): Promise<string> => Buffer.from((await from.getMany([key]))[0] ?? []).toString();

/** A projection that returns no entries, because these tests only need the table and its view. */
const entries = async () => () => [];

describe.runIf(postgresUrl !== "")("a server that is shared with other workloads", () => {
  let administrator: Connection;
  const closing: (() => Promise<unknown>)[] = [];
  let count = 0;

  beforeAll(async () => {
    administrator = await Connection.open(
      { connector: new Connector(parseAddress(postgresUrl)), answerWaitMs: 60_000 },
      "administrator",
    );
    return () => administrator.close();
  });
  afterEach(async () => {
    for (const close of closing.splice(0).reverse()) await close();
  });

  const opened = async (url: string, options: PostgresStorageOptions = {}) => {
    const schema = `busy_${process.pid}_${++count}`;
    closing.push(() => administrator.run(`DROP SCHEMA IF EXISTS ${schema} CASCADE`));
    await administrator.run(`CREATE SCHEMA ${schema} AUTHORIZATION ${decodeURIComponent(new URL(url).username)}`);
    const at = new URL(url);
    at.searchParams.set("schema", schema);
    const storage = postgresStorage(at.href, options);
    await storage.open();
    closing.push(() => storage.close());
    return { storage, schema };
  };

  /** Runs statements in another client's transaction, which holds its locks until the returned function is called. */
  const holding = async (...statements: string[]): Promise<() => Promise<void>> => {
    const client = await Connection.open(
      { connector: new Connector(parseAddress(postgresUrl)), answerWaitMs: 60_000 },
      "report",
    );
    for (const statement of ["BEGIN", ...statements]) await client.run(statement);
    closing.push(() => client.close());
    return () => client.run("COMMIT");
  };

  test("a long-running query on the entries view does not block database creation or writes", async () => {
    const { storage, schema } = await opened(postgresUrl, { entries });
    const old = await storage.openStore("old");
    await storage.makeCurrent("old");
    const shown = async () =>
      (await administrator.rows<{ of: string }>(`SELECT pg_get_viewdef('${schema}.entries') AS of`, []))[0]?.of;
    const before = await shown();
    const refreshed = await storage.openStore("refreshed");
    const end = await holding(`SELECT count(*) FROM ${schema}.entries`);
    await storage.makeCurrent("refreshed");
    await Promise.all([write(old), write(refreshed)]);
    expect(await shown()).toBe(before);
    await end();
    // The deferred work is retried at the next opportunity.
    await old.close();
    await storage.drop("old");
    expect(await shown()).not.toBe(before);
  });

  test("reassigns a stalled snapshot's session to a waiting reader, and leaves active snapshots open", async () => {
    const { storage } = await opened(postgresUrl, { snapshotsMax: 2 });
    const store = await storage.openStore("main");
    await write(store, "first");
    const still = await store.snapshot();
    await write(store, "second");
    const busy = await store.snapshot();
    await write(store, "third");
    let isWaiting = true;
    const reading = (async () => {
      while (isWaiting) expect(await read(busy)).toBe("second");
    })();
    const next = await store.snapshot();
    isWaiting = false;
    await reading;
    expect(await read(next)).toBe("third");
    await expect(still.getMany([key])).rejects.toMatchObject({ code: "store_io", isFinal: false });
    await Promise.all([still, busy, next].map((one) => one.close()));
  });

  test("lets a write wait for an index lock, even behind a connection pooler and without track_activities", async () => {
    const pool = await sessionPool(Number(new URL(postgresUrl).port));
    const url = new URL(postgresUrl);
    url.port = String(pool);
    url.searchParams.set("options", "-c track_activities=off");
    const { storage, schema } = await opened(url.href, { answerWaitMs: 50, lockWaitMs: 50, reconnectMs: 500 });
    const store = await storage.openStore("main");
    const end = await holding(`LOCK TABLE ${schema}.rows_1 IN SHARE MODE`);
    const writing = write(store);
    // Wait twice as long as the timeout for an unresponsive server.
    await administrator.run("SELECT pg_sleep(2.5)");
    await end();
    await writing;
    expect(await read(store)).toBe("value");
  });

  test("shares the existing sessions between reads and writes when the connection limit is reached", async () => {
    const role = `few_${process.pid}`;
    await administrator.run(`CREATE ROLE ${role} LOGIN CONNECTION LIMIT 4`);
    closing.push(() => administrator.run(`DROP ROLE ${role}`));
    const url = new URL(postgresUrl);
    url.username = role;
    const { storage, schema } = await opened(url.href, { answerWaitMs: 50, reconnectMs: 5_000 });
    const store = await storage.openStore("main");
    const snapshot = await store.snapshot();
    const end = await holding(`LOCK TABLE ${schema}.rows_1 IN SHARE MODE`);
    const writing = write(store);
    await Promise.all(Array.from({ length: 8 }, () => store.getMany([key])));
    await administrator.run("SELECT pg_sleep(1.5)");
    await end();
    await writing;
    await snapshot.close();
  });

  test("rejects SQL entries in a database whose encoding is not Unicode, and reports the encoding", async () => {
    const name = `latin_${process.pid}`;
    await administrator.run(`CREATE DATABASE ${name} ENCODING 'LATIN1' TEMPLATE template0 LC_COLLATE 'C' LC_CTYPE 'C'`);
    onTestFinished(() => administrator.run(`DROP DATABASE ${name} WITH (FORCE)`));
    const url = new URL(postgresUrl);
    url.pathname = `/${name}`;
    await expect(postgresStorage(url.href, { entries }).open()).rejects.toThrow(/LATIN1.*UTF8/);
    const storage = postgresStorage(url.href);
    await storage.open();
    await storage.close();
  });
});

/** Starts a session-mode pooler that reports a different process ID than the server's, and returns its port. */
const sessionPool = async (port: number): Promise<number> => {
  const server = createServer((client) => {
    const session = connect(port, "127.0.0.1");
    client.pipe(session);
    let isTold = false;
    session.on("data", (bytes: Buffer) => {
      // BackendKeyData consists of the letter K, the length 12, the process ID and a secret key.
      const at = isTold ? -1 : bytes.indexOf(Buffer.from([0x4b, 0, 0, 0, 12]));
      if (at >= 0) bytes.writeInt32BE(2_000_000_000, at + 5);
      isTold ||= at >= 0;
      client.write(bytes);
    });
    for (const [one, other] of [
      [client, session],
      [session, client],
    ] as const)
      one.on("error", () => undefined).on("close", () => other.destroy());
  }).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  return (server.address() as AddressInfo).port;
};
