import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { defineKinds, openReplica } from "@concordat/replica";
import { lmdbStorage } from "@concordat/storage-lmdb";
import { exchangeBootMarker } from "../testing/boot-marker.js";
import { concordat, startServer, stopServer } from "./make-commands.js";
import { HISTORY_PORT, type StoredHistory, shownHistory } from "./shown-history.js";

const KINDS = defineKinds({
  product: { name: { type: "string", unique: true }, price: { type: "integer" }, stock: { merge: "counter" } },
  order: {
    shop: { type: "string", indexWith: ["number"] },
    number: { type: "integer", uniqueWith: ["shop"] },
    tags: { merge: "set", type: "string" },
  },
  line: { order: { reference: "order", belongs: "cascade" }, quantity: { type: "integer" } },
});

/**
 * Creates a node in `directory` with history turned on. Its data includes a reverted price change, an order and an
 * order line that were restored by a revert, compound keys, a cluster token and several writers. `identity.concordat`
 * is a backup that includes the node's identity.
 */
export const makeHistory = async (directory: string): Promise<StoredHistory> => {
  const run = (...args: string[]): Promise<string> => concordat(directory, args);
  await mkdir(directory, { recursive: true });
  await run("init", "--origin", `repl://localhost:${HISTORY_PORT}`);
  await stopServer(await startServer(directory));
  const uuids = await writeAcrossReboots(join(directory, "data"));

  const server = await startServer(directory);
  // Cluster tokens require a cluster, which the first invitation creates.
  await run("invite");
  const { token } = JSON.parse(
    await run("token", "create", "prometheus", "--scope", "monitor", "--everywhere", "--json"),
  );
  await run("revert", "--by", "app price-job", "--yes");
  const { revert } = JSON.parse(await run("revert", "--by", "app cleanup", "--yes", "--json"));
  await run("backup", "identity.concordat", "--with-identity");
  const shown = await shownHistory(run);
  await stopServer(server);
  return { shownAt: new Date().toISOString(), uuids, token, restoringRevert: revert.id, shown };
};

/** Commits three transactions with a reboot before each, so that each transaction has its own writer UUID. */
const writeAcrossReboots = async (data: string): Promise<StoredHistory["uuids"]> => {
  const boot = async () => {
    await exchangeBootMarker(data, "");
    return openReplica({ storage: lmdbStorage(data), kinds: KINDS });
  };

  const first = await boot();
  const tea = await first.kinds.product.create({ name: "Tea", price: 480, stock: 10 });
  const order = await first.kinds.order.create({ shop: "bern", number: 1001, tags: ["gift"] });
  await first.kinds.order.create({ shop: "basel", number: 1001 });
  const line = await first.kinds.line.create({ order, quantity: 2 });
  await first.close();

  const second = await boot();
  await second.transact((tx) => tx.kinds.product.modify(tea, { price: 0, stock: { increment: 100 } }), {
    by: "price-job",
  });
  await second.close();

  const third = await boot();
  await third.transact((tx) => tx.kinds.order.delete(order), { by: "cleanup" });
  await third.close();
  return { tea, order, line };
};
