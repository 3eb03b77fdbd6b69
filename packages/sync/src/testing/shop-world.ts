import type { ClientOptions } from "@concordat/client";
import { defineKinds, type KindReplica } from "@concordat/replica";
import type { SyncOptions } from "../index.js";
import { type Board, DAY_MS, Device, type Library, SyncWorld } from "./sync-world.js";

const area = { type: "string", index: true } as const;

/** Orders with lines, and with notes on those lines. */
export const SHOP_KINDS = defineKinds({
  order: {
    area,
    placedAt: { type: "date", required: true, ordered: true },
    status: { type: "string", index: true },
    tip: { type: "integer" },
    receipt: { type: "file" },
  },
  line: { area, order: { reference: "order", belongs: "cascade" }, quantity: { merge: "counter" } },
  note: { line: { reference: "line", belongs: true, required: true } },
});

export type Shop = typeof SHOP_KINDS;

export const KEEP_MS = 3 * DAY_MS;

export const WINDOWS = { order: { by: "placedAt", keepMs: KEEP_MS, always: { status: "open" } } } as const;

/** Starts a node whose route sends the recent and the open orders. The caller closes `world`. */
export const shopWorld = async (windows: SyncOptions<Shop>["windows"] = WINDOWS) => {
  const sync = { windows } as Partial<SyncOptions<Board>>;
  const world = new SyncWorld({ replica: { kinds: SHOP_KINDS, area: "area" }, sync });
  const node = await world.addNode();
  const server = () => node.db as unknown as KindReplica<Shop>;
  const openTablet = async (
    areas = ["north"],
    kinds = Object.keys(SHOP_KINDS),
    library?: Library,
    options: Partial<ClientOptions<Shop>> = {},
  ) => {
    const user = `user ${world.rights.size}`;
    world.grant(user, areas, { kinds: kinds as (keyof Board)[] });
    const tablet = await new Device(world, user).openTab({ ...options, kinds: SHOP_KINDS }, library);
    await tablet.sync();
    return tablet;
  };
  return { node, openTablet, server, world };
};
