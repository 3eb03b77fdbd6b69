import { randomUUID } from "node:crypto";
import pg from "pg";
import { describe, expect, inject, it, onTestFinished } from "vitest";
import { postgresStorage } from "./index.js";

const postgresUrl = inject("postgresUrl") ?? "";
const key = Buffer.from("key");
const batch = { operations: [{ key, value: Buffer.from("value") }] };

/**
 * Opens a store whose transactions the server rolls back on request. PostgreSQL has no serialization failures at the
 * node's isolation level, so a trigger raises them. The trigger counts with a sequence, because a rollback does not
 * reset sequences.
 */
const openFailingStore = async (state: string) => {
  const schema = `retry_${randomUUID().slice(0, 8)}`;
  const storage = postgresStorage(`${postgresUrl}?schema=${schema}`);
  await storage.open();
  const store = await storage.openStore("main");
  const administrator = new pg.Client(postgresUrl);
  await administrator.connect();
  onTestFinished(async () => void (await Promise.all([storage.close(), administrator.end()])));
  await administrator.query(`SET search_path = ${schema};
    CREATE SEQUENCE failures INCREMENT -1 MAXVALUE 1000 START 0;
    CREATE FUNCTION passes() RETURNS boolean LANGUAGE plpgsql AS $$ BEGIN
      IF nextval('${schema}.failures') > 0 THEN RAISE 'rolled back' USING ERRCODE = '${state}'; END IF;
      RETURN true;
    END $$;
    CREATE FUNCTION on_commit() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
      PERFORM ${schema}.passes();
      RETURN NULL;
    END $$;
    CREATE CONSTRAINT TRIGGER failing AFTER UPDATE OF commits, epoch ON place
      INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION on_commit()`);
  const failNext = (count: number) => administrator.query(`SELECT setval('failures', ${count}, false)`);
  return { storage, store, administrator, failNext };
};

describe.runIf(postgresUrl !== "")("transactions that the server rolls back", () => {
  it.each(["40001", "40P01"])("retries a commit, a transaction and an open() call after SQLSTATE %s", async (state) => {
    const { storage, store, failNext } = await openFailingStore(state);
    await failNext(3);
    await store.commit(batch);
    await failNext(3);
    await storage.makeCurrent("main");
    await storage.close();
    await failNext(3);
    expect(await storage.open()).toBe("main");
    expect(await (await storage.openStore("main")).getMany([key])).toEqual([expect.anything()]);
  });

  it("retries a read after a serialization failure", async () => {
    const { store, administrator, failNext } = await openFailingStore("40001");
    await store.commit(batch);
    await administrator.query(
      "ALTER TABLE rows_1 RENAME TO stored; CREATE VIEW rows_1 AS SELECT * FROM stored WHERE passes()",
    );
    await failNext(3);
    expect(await store.getMany([key])).toEqual([expect.anything()]);
  });

  it.each([
    ["keeps failing", "40001", 1_000],
    ["fails for another reason", "P0001", 1],
  ])("rejects a commit that %s, writes nothing, and accepts the next commit", async (_, state, count) => {
    const { store, failNext } = await openFailingStore(state);
    await failNext(count);
    await expect(store.commit(batch)).rejects.toMatchObject({ code: "store_io", isFinal: false });
    expect(await store.getMany([key])).toEqual([undefined]);
    await failNext(0);
    await store.commit(batch);
  });
});
