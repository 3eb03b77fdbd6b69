// The server of headquarters in a drill. It is a shop's server that also runs the PostgreSQL bridge.
import { existsSync, rmSync } from "node:fs";
import { sharedReplica } from "concordat";
import { postgresBridge, postgresStorage } from "concordat/postgres";
import pg from "pg";
import { bridgeUrl, getDb, replicaOptions, storageUrl } from "./shop-node.mjs";

// The latest options for a directory apply when its replica is opened.
if (storageUrl) sharedReplica({ ...replicaOptions, storage: () => postgresStorage(storageUrl) });
await import("./shop-application.mjs");

const pool = new pg.Pool({ connectionString: bridgeUrl }).on("error", (error) => process.stderr.write(`${error}\n`));
const bridge = postgresBridge({
  pool,
  searchPath: "public, bridge",
  published: ["price"],
  tables: {
    sale: {
      name: "sales",
      toColumns: ({ area, placedAt, receipt, state }) => ({ area, receipt, state, placed_at: placedAt }),
    },
    line: { name: "lines", toColumns: ({ area, quantity, sale }) => ({ area, sale, quantity }) },
    stock: { name: "stocks", toColumns: ({ area, sold, voided }) => ({ area, sold, voided }) },
  },
});

const db = await getDb();
// The operator creates this file to make the next start take over the bridge.
if (existsSync("take-over")) {
  await bridge.takeOver(db);
  rmSync("take-over");
}
await bridge.run(db, { signal: getDb.stopping });
await pool.end();
if (storageUrl) await getDb.close();
