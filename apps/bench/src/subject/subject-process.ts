import { registerHooks } from "node:module";
import { pathToFileURL } from "node:url";

export interface Call {
  readonly id: number;
  readonly name: string;
  readonly inputs: readonly unknown[];
}

export interface Reply {
  readonly id: number;
  readonly result?: unknown;
  readonly error?: string;
}

/**
 * The modules that the parent process can call. They are loaded on demand, so that each process loads only the code
 * being measured.
 */
const SUBJECTS = {
  "aged-nodes": () => import("../fleet/aged-nodes.js"),
  "capacity-hub": () => import("../capacity/capacity-hub.js"),
  concordat: () => import("./concordat.js"),
  "concordat-shop": () => import("../sale/concordat-shop.js"),
  helpdesk: () => import("../everyday/helpdesk.js"),
  hub: () => import("../fleet/hub.js"),
  "large-hub": () => import("../fleet/large-hub.js"),
  "latency-proxy": () => import("../capacity/latency-proxy.js"),
  "merge-alone": () => import("./merge-alone.js"),
  orders: () => import("../sqlite/measure-orders.js"),
  peer: () => import("../peer/peer-replica.js"),
  "raw-lmdb": () => import("./raw-lmdb.js"),
  "raw-tls": () => import("./raw-tls.js"),
  reports: () => import("../sqlite/chain-reports.js"),
  shops: () => import("../fleet/shops.js"),
  "sql-shop": () => import("../sale/sql-shop.js"),
  "task-list": () => import("../pages/task-list.js"),
};

export type Subjects = { readonly [Kind in keyof typeof SUBJECTS]: Awaited<ReturnType<(typeof SUBJECTS)[Kind]>> };

const [kind, packages] = process.argv.slice(2);

if (packages !== undefined) {
  const [own, parentURL] = [new URL(".", import.meta.url).href, pathToFileURL(packages).href];
  registerHooks({
    resolve: (name, context, next) =>
      next(
        name,
        name.startsWith("@concordat/") && context.parentURL?.startsWith(own) ? { ...context, parentURL } : context,
      ),
  });
}

const loading = SUBJECTS[kind as keyof Subjects]();

process.on("message", async ({ id, name, inputs }: Call) => {
  const functions = (await loading) as Readonly<Record<string, (...inputs: readonly unknown[]) => unknown>>;
  const reply = await Promise.resolve()
    .then(() => functions[name]?.(...inputs))
    .then(
      (result): Reply => ({ id, result }),
      (error: Error): Reply => ({ id, error: error.stack ?? error.message }),
    );
  process.send?.(reply);
});

process.on("disconnect", () => process.exit());
