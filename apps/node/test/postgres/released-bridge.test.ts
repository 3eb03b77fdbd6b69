import { createReadStream } from "node:fs";
import { readFile, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { describe, expect, it, type TestContext } from "vitest";
import { BRIDGE_RELEASES, COMPACT_COUNTER_RELEASES } from "../released/releases.js";
import { BRIDGE_KINDS, BRIDGE_MAPPING } from "../released/shown-bridge.js";
import { psql } from "../testing/psql.js";
import { unpackReleased } from "../testing/released-node.js";
import { concordat, EXAMPLE, POSTGRES_BRIDGE_SQL, postgresBridge } from "./order-database.js";

const { Pool } = createRequire(EXAMPLE)("pg");

const openFixture = async (release: string, fixture: string, { onTestFinished, skip }: TestContext) => {
  const server = await startPostgres({ fsync: false });
  if (!server) return skip("PostgreSQL is not installed.");
  onTestFinished(() => server.stop());
  const directory = await unpackReleased(release, fixture);
  await psql(server.url, await readFile(join(directory, "dump.sql"), "utf8"));
  const storage = concordat.lmdbStorage(join(directory, "data"));
  const db = await concordat.openReplica({ storage, kinds: BRIDGE_KINDS });
  const pool = new Pool({ connectionString: server.url }).on("error", () => undefined);
  onTestFinished(async () => {
    await Promise.all([db.close(), pool.end()]);
    await rm(directory, { recursive: true });
  });
  return { server, directory, db, bridge: postgresBridge({ ...BRIDGE_MAPPING, pool }) };
};

describe.each(BRIDGE_RELEASES)("the bridge's tables of release %s", (release) => {
  it("keep working once the SQL has run again", async (context) => {
    const { server, db, bridge } = await openFixture(release, "bridge-node", context);
    if (!COMPACT_COUNTER_RELEASES.includes(release)) await expect(bridge.catchUp(db)).rejects.toThrow("outdated");
    await server.query(`${POSTGRES_BRIDGE_SQL}; call bridge_watch('public.products')`);

    expect(await bridge.catchUp(db)).toBe("active");
    expect(await bridge.status(db)).toMatchObject({ backlog: { toConcordat: 0, toPostgres: 0 }, setAside: 1 });
    expect(await server.query("select cents from orders order by cents")).toEqual([{ cents: 280 }, { cents: 450 }]);
    expect((await db.kinds.product.first({ where: { sku: "tea" } }))?.attributes.cents).toBe(300);
  });
});

it.for(COMPACT_COUNTER_RELEASES)(
  "the stamps of release %s keep a restore from rolling rows back",
  async (release, context) => {
    const { server, directory, db, bridge } = await openFixture(release, "stamped-node", context);
    await server.query(POSTGRES_BRIDGE_SQL);
    expect(await bridge.catchUp(db)).toBe("active");
    expect(await bridge.status(db)).toMatchObject({ setAside: 0 });

    await db.restore({ backup: createReadStream(join(directory, "node.backup")), discardLocalChanges: true });
    await bridge.catchUp(db);
    expect(await server.query("select cents from orders")).toEqual([{ cents: 300 }]);
    expect(await bridge.status(db)).toMatchObject({ setAside: 2 });
  },
);
