import type { Uuid } from "@concordat/crdt";
import { defineKinds } from "@concordat/replica";
import type { SyncOptions } from "@concordat/sync";
import type { StoredFiles } from "./shown-files.js";

export const SHOP_KINDS = defineKinds({
  product: {
    area: { type: "string", index: true },
    name: { type: "string" },
    note: { type: "string" },
    tags: { merge: "set", type: "string" },
    prices: { merge: "map", type: "integer" },
    sold: { merge: "counter" },
    image: { type: "file" },
  },
});

export const SHOP_UUIDS = {
  tea: "5e000000-0000-4000-8000-000000000001" as Uuid,
  deleted: "5e000000-0000-4000-8000-000000000002" as Uuid,
};

export const SHOP_RIGHTS = { user: "ann", reads: ["north"], writes: ["north"], kinds: ["product"] } as const;

export const SHOP_SYNC_OPTIONS: SyncOptions<typeof SHOP_KINDS> = {
  rightsOf: () => SHOP_RIGHTS,
  onRejection: () => undefined,
};

export const SHOP_CLIENT_OPTIONS = { url: "http://localhost/sync", user: "ann", kinds: SHOP_KINDS, autoSync: false };

/** The content of the file that the device has not uploaded yet. */
export const QUEUED_IMAGE = "the queued image";

/** The contents of `shop.json`. */
export type StoredShop = Omit<StoredFiles, "uuids">;
