import { once } from "node:events";
import { serve } from "@hono/node-server";
import { serveStatic } from "@hono/node-server/serve-static";
import { createSync, jwtRights, type SyncOptions } from "concordat/http";
import { Hono } from "hono";
import { secureHeaders } from "hono/secure-headers";
import type { Kinds } from "../shared/kinds.ts";
import { scheduleBackups } from "./backups.ts";
import { type Database, type Node, type NodeSettings, openNode } from "./node.ts";
import { cashierRights } from "./rights.ts";

const DAY_MS = 86_400_000;

export interface ShopSettings extends NodeSettings {
  readonly shop: string;
  /** The invitation from headquarters, which only the first start needs. */
  readonly joinToken?: string;
  readonly issuer: string;
  readonly audience: string;
  readonly port: number;
  readonly pageDirectory: string;
}

/** Starts a shop's node. It is a site (a partial replica), and serves the shop's tills even without headquarters. */
export const startShop = async (settings: ShopSettings): Promise<Node> => {
  const { shop, joinToken, issuer, audience, port } = settings;
  const { db, members } = await openNode(settings);
  if (!db.status().site) {
    if (!joinToken) throw new Error(`The shop "${shop}" has not joined yet. Set JOIN_TOKEN to its invitation.`);
    await members.join(joinToken);
  }
  scheduleBackups(db, settings.backupDirectory);

  const rightsOf = jwtRights<Kinds>({
    issuer,
    audience,
    rights: (claims) => (claims.shop === shop ? cashierRights(shop) : undefined),
    // While the issuer is unreachable, the node uses its saved keys, and accepts tokens that have expired recently.
    directory: settings.dataDirectory,
    offlineGraceMs: 3 * DAY_MS,
  });
  const sync = createTillRoute(db, shop, rightsOf);

  const app = new Hono();
  app.all("/sync", (c) => sync(c.req.raw));
  app.use(secureHeaders(), serveStatic({ root: settings.pageDirectory }));
  // Tablets connect through Caddy, which provides HTTPS.
  await once(serve({ fetch: app.fetch, hostname: "127.0.0.1", port }), "listening");
  return { db, members };
};

/** Creates the route that a shop's tills sync with. */
export const createTillRoute = (db: Database, shop: string, rightsOf: SyncOptions<Kinds>["rightsOf"]) =>
  createSync(db, {
    rightsOf,
    // A till holds only the last week and the unfinished work, so it never fills up.
    windows: {
      order: { by: "changedAt", keepMs: 7 * DAY_MS, always: { status: "open" } },
      transfer: { by: "sentAt", keepMs: 7 * DAY_MS, always: { status: "sent" } },
    },
    // An offline sale counts even if headquarters has deleted its product meanwhile.
    deletedReferences: "accept",
    // A rejected sale would otherwise exist only on its till. This entry replicates to headquarters.
    onRejection: ({ id, user, code, reason = code, writes }) =>
      db.kinds.rejection.save({ area: shop, transaction: id, cashier: user, reason, writes: JSON.stringify(writes) }),
  });
