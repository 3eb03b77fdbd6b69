import { createMonitoring } from "@concordat/concordat/http";
import { POSTGRES_BRIDGE_SQL, postgresBridge } from "@concordat/concordat/postgres";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { expect, onTestFinished } from "vitest";
import { connectPool } from "../postgres/order-database.js";
import { startApplication } from "../testing/application-node.js";
import { createNode } from "../testing/nodes.js";
import type { Situation } from "./follow-remedy.js";

const SCHEMA = `create table sales (uuid uuid default gen_random_uuid(), title text);
  create view published as select uuid, 'sale' as kind, jsonb_build_object('title', title) as attributes from sales;
  call bridge_watch('public.sales');`;

/** Runs a bridge in an application, after the SQL `fault`. Without `repair`, the remedy must print the statement. */
const withFault = (fault: string, metric: string, repair?: string) => async (): Promise<Situation | undefined> => {
  const server = await startPostgres({ fsync: false });
  if (server === undefined) return undefined;
  const pool = connectPool(new URL(server.url).port, "postgres", "concordat");
  await server.query(POSTGRES_BRIDGE_SQL + SCHEMA + fault);
  const { db, getDb, node } = await startApplication(await createNode());
  const stop = new AbortController();
  const running = postgresBridge({ pool, published: ["sale"], tables: {} }).run(db, { signal: stop.signal });
  onTestFinished(async () => {
    stop.abort();
    await running;
    await pool.end();
    await server.stop();
  });
  const monitor = createMonitoring(getDb, { access: "unchecked" });
  const scrape = async () => (await (await monitor(new Request("http://localhost/metrics"))).text()).split("\n");
  const decide = async ({ words = "" }: { readonly words?: string | undefined }): Promise<void> => {
    await expect.poll(scrape).toEqual(expect.arrayContaining([`concordat_bridge_${metric}`, "concordat_ready 1"]));
    await server.query(repair ?? String(/(?<=run: ).*/.exec(words)));
  };
  return { node, acts: { decide } };
};

export const BRIDGE_SITUATIONS = {
  "bridge-stalled": [
    withFault(
      "alter table outbox rename to lost",
      "last_success_timestamp_seconds 0",
      "alter table lost rename to outbox",
    ),
  ],
  "bridge-standby": [
    withFault(
      `update bridge_position set owner = gen_random_uuid(), view_checks = '{"heartbeat": {"atMs": 0}}'`,
      "active 0",
    ),
  ],
  "bridge-rows-rejected": [
    withFault(
      "insert into sales (title) values ('tea'); insert into sales table sales",
      "rejected_rows 1",
      "delete from sales",
    ),
  ],
  "bridge-archive-lost": [
    withFault(`update bridge_position set view_checks = '{"lostArchive": {"sinceMs": 0, "untilMs": 1}}'`, "active 1"),
  ],
  "bridge-unwatched": [withFault("drop trigger bridge_changed on sales", "unwatched_tables 1")],
  "bridge-misconfigured": [withFault("drop function bridge_decide", "active 0", POSTGRES_BRIDGE_SQL)],
} as const;
