import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import type * as Cluster from "@concordat/cluster";
import type * as ClusterTesting from "@concordat/cluster/testing";
import type * as Replica from "@concordat/replica";
import type * as Lmdb from "@concordat/storage-lmdb";
import type * as Postgres from "@concordat/storage-postgres";
import { countedStorage } from "../fleet/counted-storage.js";
import { SHOP_KINDS, type Shop } from "../sample/sample-shop.js";
import { countStatements } from "../storage/count-statements.js";
import { processorMs } from "../subject/processor-time.js";

/* The hub of the capacity benchmark. It runs in its own process, with the packages of any built checkout. */

export interface HubOptions {
  /** The path of a checkout's benchmark program, from which the packages are resolved. */
  readonly program: string;
  readonly directory: string;
  readonly origin: string;
  /** The hub's database. By default, the hub uses LMDB. */
  readonly postgresUrl: string | undefined;
  readonly sites: readonly { readonly name: string; readonly directory: string }[];
}

/** The work that the hub has done so far. */
export type HubWork = Readonly<Record<"commits" | "processorMs" | "statements", number>>;

let [commits, statements] = [0, 0];
let hub: Shop;

/** Creates a cluster with these sites, starts its hub, and returns the ID of the hub's process. */
export const open = async ({ program, directory, origin, postgresUrl, sites }: HubOptions): Promise<number> => {
  const { resolve } = createRequire(program);
  const load = <T>(name: string): Promise<T> => import(pathToFileURL(resolve(`@concordat/${name}`)).href);
  const { openReplica } = await load<typeof Replica>("replica");
  const { serve } = await load<typeof Cluster>("cluster");
  const { enrolSites } = await load<typeof ClusterTesting>("cluster/testing");
  const { lmdbStorage } = await load<typeof Lmdb>("storage-lmdb");
  const { postgresStorage } = await load<typeof Postgres>("storage-postgres");
  countStatements(createRequire(resolve("@concordat/storage-postgres"))("pg"), () => {
    statements += 1;
  });
  const start = async () => {
    const storage = countedStorage(
      postgresUrl ? postgresStorage(postgresUrl) : lmdbStorage(directory),
      () => undefined,
      () => {
        commits += 1;
      },
    );
    hub = await openReplica({ storage, kinds: SHOP_KINDS });
    return serve(hub, { directory, origin });
  };
  const served = await start();
  await hub.setHistory({ enabled: true });
  // The first invitation creates the cluster.
  await served.members.invite();
  await served.close();
  await hub.close();
  await enrolSites(directory, sites);
  await start();
  return process.pid;
};

export const sample = (): HubWork => ({ commits, statements, processorMs: processorMs() });

export const countOrders = (): Promise<number> => hub.kinds.order.count();
