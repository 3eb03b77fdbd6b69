import { existsSync, readFileSync } from "node:fs";
import { env, stderr } from "node:process";
import pg from "pg";
import { afterAll, beforeAll, describe, expect, inject, it, onTestFinished } from "vitest";
import { postgresStorage } from "./postgres-storage.js";
import { probePostgres } from "./probe-postgres.js";
import { pause } from "./system-time.js";
import { type HostedPostgres, PGBOUNCER, startHostedPostgres } from "./testing/hosted-postgres.js";

const hasPool = existsSync(PGBOUNCER);
if (!hasPool) {
  const message = "PgBouncer is not installed, so its tests were skipped. Run: apt-get install pgbouncer";
  if (env.CI === "true") throw new Error(message);
  stderr.write(`${message}\n`);
}

const KEY = Buffer.from("key");

/** Simulates one run of a node: opens the storage, writes a value and closes it. Returns the previous value. */
const writeOnce = async (url: string, value: string): Promise<string | undefined> => {
  const storage = postgresStorage(url, { lockWaitMs: 2_000, reconnectMs: 2_000 });
  await storage.open();
  const store = await storage.openStore("main");
  const [before] = await store.getMany([KEY]);
  await store.commit({ operations: [{ key: KEY, value: Buffer.from(value) }] });
  await storage.close();
  return before && Buffer.from(before).toString();
};

describe.runIf(inject("postgresUrl") !== undefined)("a hosted server that is set up as the guide describes", () => {
  let server: HostedPostgres;
  const urlOf = (address: string): string => `postgres://${server.user}:${server.password}@${address}`;

  beforeAll(async () => {
    const guide = readFileSync(new URL("../../../docs/guides/postgresql.md", import.meta.url), "utf8");
    const [, setUp = ""] = /\n## Create the database.*?```sql\n(.*?)```/s.exec(guide) ?? [];
    server = (await startHostedPostgres(setUp)) as HostedPostgres;
  });
  afterAll(() => server.stop());

  it("connects over TLS with a hosting provider's URL and a generated password", async () => {
    expect(await writeOnce(urlOf(server.address), "1")).toBeUndefined();
    expect(await writeOnce(urlOf(server.address), "2")).toBe("1");
    expect(await probePostgres(urlOf(server.address))).toEqual({ kind: "ready" });
  });

  it("authenticates with channel binding and SCRAM if the URL requires them", async () => {
    const url = urlOf(server.address);
    for (const query of ["channel_binding=require", "channel_binding=prefer", "require_auth=scram-sha-256"])
      expect(await probePostgres(`${url}?${query}`), query).toEqual({ kind: "ready" });
    const refusal = { kind: "refused", message: expect.stringContaining("require_auth") };
    expect(await probePostgres(`${url}?require_auth=md5`)).toEqual(refusal);
  });

  it("explains how to fix an incomplete or wrong connection URL", async () => {
    const url = urlOf(server.address);
    for (const [wrong, kind, message] of [
      [`${url}?sslmode=disable`, "refused", /sslmode=require/],
      [`${url}?sslmode=verify-full`, "refused", /sslrootcert=FILE/],
      [`${url}x`, "refused", /Create the database/],
      [`postgres://${server.user}:wrong@${server.address}`, "refused", /Correct the password/],
      [`postgres://${server.user}@${server.address}`, "unclear", /requires a password/],
      ["postgres://shop@127.0.0.1:1/shop", "unclear", /ECONNREFUSED/],
    ] as const)
      expect(await probePostgres(wrong)).toEqual({ kind, message: expect.stringMatching(message) });
  });

  it.runIf(hasPool)("works through a connection pooler in session mode, even after restarts", async () => {
    const url = `${urlOf(await server.startPool("session"))}?schema=pooled`;
    const seen = [await writeOnce(url, "1"), await writeOnce(url, "2"), await writeOnce(url, "3")];
    expect(seen).toEqual([undefined, "1", "2"]);
  });

  it.runIf(hasPool).each(["transaction", "statement"] as const)(
    "rejects a connection pooler in %s mode",
    async (mode) => {
      const url = urlOf(await server.startPool(mode));
      expect(await probePostgres(url)).toEqual({ kind: "refused", message: expect.stringMatching(/session mode/) });
      for (const value of ["1", "2"]) await expect(writeOnce(url, value)).rejects.toThrow(/pool in transaction mode/);
    },
  );

  it.runIf(hasPool)(
    "detects and rejects a pooler in transaction mode even while other clients are using the pooler",
    async () => {
      const address = await server.startPool("transaction");
      const { hostname: host, port, pathname } = new URL(`postgres://${address}`);
      const { user, password } = server;
      const settings = { host, port: Number(port), database: pathname.slice(1), user, password };
      for (const pauseMs of [0, 2, 3]) {
        const other = new pg.Client({ ...settings, ssl: { rejectUnauthorized: false } }).on("error", () => undefined);
        await other.connect();
        onTestFinished(() => other.end());
        const keepBusy = async (): Promise<void> => {
          for (;;) await other.query("SELECT pg_sleep(0.002)").then(() => pause(pauseMs));
        };
        keepBusy().catch(() => undefined);
      }
      for (let start = 0; start < 40; start += 1)
        await expect(writeOnce(`${urlOf(address)}?schema=busy_${start}`, "1")).rejects.toThrow(/transaction mode/);
    },
  );
});
