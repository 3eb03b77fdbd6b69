import { randomUUID } from "node:crypto";
import type { Storage, Store } from "@concordat/storage";
import * as fc from "fast-check";
import pg from "pg";
import { afterAll, beforeAll, describe, expect, inject, it } from "vitest";
import { type PostgresStorageOptions, postgresStorage } from "./postgres-storage.js";

// These tests compare the store's cached reads with a model, on a real server whose sessions end at any moment.

const serverUrl = inject("postgresUrl");
const NAMES = ["a", "b", "c"];
const KEYS = NAMES.map((name) => Buffer.from(name));
/** A constraint on the table rejects every commit with this value. */
const REJECTED = "rejected";

const read = async (source: Pick<Store, "getMany">): Promise<(string | undefined)[]> =>
  (await source.getMany(KEYS)).map((value) => value && Buffer.from(value).toString());

const write = (store: Store, name: string, value: string | undefined): Promise<void> =>
  store.commit({
    operations: [{ key: Buffer.from(name), value: value === undefined ? undefined : Buffer.from(value) }],
  });

describe.runIf(serverUrl !== undefined)("cached reads", () => {
  const administrator = new pg.Client({ connectionString: serverUrl });
  beforeAll(async () => void (await administrator.connect()));
  afterAll(() => administrator.end());

  interface Opened {
    readonly schema: string;
    readonly url: string;
    readonly store: Store;
    /** Terminates the storage's sessions, and waits until they have ended. */
    endSessions(): Promise<void>;
  }

  const withStore = async (use: (opened: Opened) => Promise<void>, options?: PostgresStorageOptions): Promise<void> => {
    const schema = `cache_${randomUUID().slice(0, 8)}`;
    await administrator.query(`CREATE ROLE ${schema} LOGIN SUPERUSER`);
    const url = `${serverUrl?.replace("concordat@", `${schema}@`)}?schema=${schema}`;
    const storage: Storage = postgresStorage(url, options);
    const endSessions = async (): Promise<void> => {
      const { rows } = await administrator.query(
        "SELECT pid, pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = $1",
        [schema],
      );
      const pids = rows.map(({ pid }) => pid);
      const left = () => administrator.query("SELECT pid FROM pg_stat_activity WHERE pid = ANY($1)", [pids]);
      await expect.poll(async () => (await left()).rows, { interval: 5 }).toEqual([]);
    };
    await storage.open();
    try {
      const store = await storage.openStore("main");
      await administrator.query(`ALTER TABLE ${schema}.rows_1 ADD CHECK (value <> '${REJECTED}')`);
      await use({ schema, url, store, endSessions });
    } finally {
      await storage.close();
      await administrator.query(`DROP SCHEMA ${schema} CASCADE`);
    }
  };

  const step = fc.record({
    name: fc.constantFrom(...NAMES),
    event: fc.constantFrom("put", "put", "delete", "rejected commit", "sessions end", "sessions end during a commit"),
  });

  it("returns no stale row after failed commits, lost sessions, a takeover or a failover", async () => {
    const endings = ["takeover", "failover to a lagging standby"] as const;
    for (const ending of endings) {
      const property = fc.property(fc.array(step, { maxLength: 6 }), (steps) =>
        withStore(async ({ schema, url, store, endSessions }) => {
          let model: (string | undefined)[] = NAMES.map(() => undefined);
          for (const [at, { name, event }] of [...steps, { name: "a", event: "put" }].entries()) {
            const before = model;
            const overlapping = [read(store)];
            if (event === "sessions end") await endSessions();
            else if (event === "rejected commit") await expect(write(store, name, REJECTED)).rejects.toThrow();
            else {
              const value = event === "delete" ? undefined : String(at);
              model = model.map((old, index) => (NAMES[index] === name ? value : old));
              const ending = event === "sessions end during a commit" && endSessions();
              const writing = write(store, name, value);
              overlapping.push(read(store));
              await Promise.all([ending, writing]);
            }
            for (const values of await Promise.all(overlapping)) expect([before, model]).toContainEqual(values);
            expect(await read(store)).toEqual(model);
          }
          await endSessions();
          if (ending === "takeover") {
            const other = postgresStorage(url);
            await other.open();
            await write(await other.openStore("main"), "a", "from the other node");
            await other.close();
          } else await administrator.query(`UPDATE ${schema}.place SET commits = commits - 1`);
          await expect(read(store)).rejects.toMatchObject({ code: "store_io", isFinal: true });
        }),
      );
      // Each case opens several sessions, so this test runs a twentieth of the usual number.
      await fc.assert(property, { numRuns: Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 20) });
    }
  });

  it("stops serving cached rows if another node takes over while the writer's session seems open", () =>
    withStore(async ({ schema, store }) => {
      await write(store, "a", "mine");
      await read(store);
      await administrator.query(`UPDATE ${schema}.place SET epoch = epoch + 1`);
      const outcome = () => read(store).catch((error) => error);
      await expect.poll(outcome, { timeout: 20_000 }).toMatchObject({ code: "store_io", isFinal: true });
    }));

  const readers: Record<string, (store: Store) => Promise<unknown>> = {
    getMany: read,
    findKeys: async (store) => store.findKeys?.([{ from: Buffer.from("a") }], 1),
    snapshot: (store) => store.snapshot().then((snapshot) => read(snapshot).finally(() => snapshot.close())),
  };

  it.for(Object.entries(readers).flatMap(([name, use]) => [0, 1_000].map((bytes) => [name, bytes, use] as const)))(
    "reports a takeover in %s with a cache of %i bytes, if only the writer's session has ended",
    ([, cacheBytesMax, use]) =>
      withStore(
        async ({ schema, store, url }) => {
          await write(store, "a", "mine");
          await Promise.all([use(store), use(store), read(store)]);
          await administrator.query(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = $1 AND application_name = $2",
            [schema, "concordat writer"],
          );
          const other = postgresStorage(url);
          await other.open();
          await write(await other.openStore("main"), "a", "from the other node");
          await other.close();
          await expect(use(store)).rejects.toThrow("Another node has opened");
        },
        { cacheBytesMax },
      ),
  );

  /** Caches a row, and changes it behind the store's back. */
  const tamper = async ({ schema, store }: Opened): Promise<void> => {
    await write(store, "a", "written");
    await read(store);
    await administrator.query(`UPDATE ${schema}.rows_1 SET value = 'tampered'`);
  };

  it("reads snapshots from the server, so that verify sees a changed table", () =>
    withStore(async (opened) => {
      await tamper(opened);
      expect((await read(await opened.store.snapshot()))[0]).toBe("tampered");
      await expect.poll(async () => (await read(opened.store))[0]).toBe("written");
    }));

  it("reads every row from the server if cacheBytesMax is 0", () =>
    withStore(
      async (opened) => {
        await tamper(opened);
        expect((await read(opened.store))[0]).toBe("tampered");
      },
      { cacheBytesMax: 0 },
    ));
});
