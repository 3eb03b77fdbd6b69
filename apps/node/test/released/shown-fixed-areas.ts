import type { Uuid } from "@concordat/crdt";
import { channelPair } from "@concordat/protocol";
import { defineKinds, type PartnerOptions, type Replica } from "@concordat/replica";
import type { SyncOptions } from "@concordat/sync";

export const FIXED_KINDS = defineKinds({
  product: { area: { type: "string", index: true, initial: "all", fixed: true }, name: { type: "string" } },
  order: { area: { type: "string", index: true, fixed: true }, status: { type: "string" } },
  line: {
    area: { type: "string", index: true },
    order: { reference: "order", belongs: "cascade" },
    quantity: { type: "integer" },
  },
});

export const FIXED_SYNC_OPTIONS: SyncOptions<typeof FIXED_KINDS> = {
  rightsOf: () => ({ user: "ann", reads: ["all", "north"], writes: ["north"], kinds: ["product", "order", "line"] }),
};

export const FIXED_CLIENT_OPTIONS = { url: "http://localhost/sync", user: "ann", kinds: FIXED_KINDS, autoSync: false };

/** The UUIDs share their first two digits, so a client stores these entries of three kinds in one bucket. */
export const FIXED_UUIDS = {
  product: "aa000000-0000-4000-8000-000000000001" as Uuid,
  order: "aa000000-0000-4000-8000-000000000002" as Uuid,
  line: "aa000000-0000-4000-8000-000000000003" as Uuid,
  southernOrder: "aa000000-0000-4000-8000-000000000004" as Uuid,
};

/** The contents of `fixed.json`. */
export interface StoredFixedAreas {
  /** The time of the last write. Tests set their clock to it. */
  readonly shownAt: string;
  readonly storeName: string;
  readonly rows: Readonly<Record<string, string>>;
}

/** Links `shop` to `hub` as a site that writes the area `north`. Returns a function that removes the link. */
export const linkSite = (hub: Replica, shop: Replica): (() => void) => {
  const partnerOptions = (origin: string, ownOrigin: string, partner: Replica): PartnerOptions => ({
    origin,
    type: "mutual-pull",
    automaticRefresh: partner === hub,
    connect: async () => {
      const [near, far] = channelPair({ partners: [origin, ownOrigin] });
      void partner.accept(far);
      return near;
    },
  });
  const site = { reads: ["all", "north"], writes: ["north"], gives: [] };
  const removals = [
    hub.addPartner({ ...partnerOptions("repl://shop", "repl://hub", shop), site }),
    shop.addPartner(partnerOptions("repl://hub", "repl://shop", hub)),
  ];
  return () => {
    for (const remove of removals) remove();
  };
};
