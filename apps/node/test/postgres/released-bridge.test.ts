import { readFile, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { describe, expect, it } from "vitest";
import { BRIDGE_RELEASES } from "../released/releases.js";
import { BRIDGE_KINDS, BRIDGE_MAPPING } from "../released/shown-bridge.js";
import { psql } from "../testing/psql.js";
import { unpackReleased } from "../testing/released-node.js";
import { concordat, EXAMPLE, POSTGRES_BRIDGE_SQL, postgresBridge } from "./order-database.js";

const { Pool } = createRequire(EXAMPLE)("pg");

describe.each(BRIDGE_RELEASES)("the bridge's tables of release %s", (release) => {
  it.for(["before", "after"])("keep working %s the SQL is run again", async (when, { onTestFinished, skip }) => {
    const server = await startPostgres({ fsync: false });
    if (!server) return skip("PostgreSQL is not installed.");
    onTestFinished(() => server.stop());
    const directory = await unpackReleased(release, "bridge-node");
    await psql(server.url, await readFile(join(directory, "dump.sql"), "utf8"));
    if (when === "after") await server.query(`${POSTGRES_BRIDGE_SQL}; call bridge_watch('public.products')`);
    const storage = concordat.lmdbStorage(join(directory, "data"));
    const db = await concordat.openReplica({ storage, kinds: BRIDGE_KINDS });
    const pool = new Pool({ connectionString: server.url }).on("error", () => undefined);
    onTestFinished(async () => {
      await Promise.all([db.close(), pool.end()]);
      await rm(directory, { recursive: true });
    });

    const bridge = postgresBridge({ ...BRIDGE_MAPPING, pool });
    expect(await bridge.catchUp(db)).toBe("active");
    expect(await bridge.status(db)).toMatchObject({ backlog: { toConcordat: 0, toPostgres: 0 }, setAside: 1 });
    const isTold = (await bridge.status(db)).problems?.some(({ code }) => code === "bridge-misconfigured");
    expect(isTold).toBe(when === "before");
    expect(await server.query("select cents from orders order by cents")).toEqual([{ cents: 280 }, { cents: 450 }]);
    expect((await db.kinds.product.first({ where: { sku: "tea" } }))?.attributes.cents).toBe(300);
  });
});
