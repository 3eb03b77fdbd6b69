import type { Kinds, Schema } from "@concordat/replica";
import type { SiteFeatures } from "../schedule/plan.js";

export const SITE_SCHEMA: Schema = {
  area: { index: true },
  tags: { merge: "set" },
  hits: { merge: "counter" },
  note: {},
};

/** The schema that nodes switch to during a run with sites. It has different indexes. */
export const NEXT_SITE_SCHEMA: Schema = {
  ...SITE_SCHEMA,
  area: { ordered: true },
  tags: { merge: "set", index: true },
  note: { ordered: true },
};

/**
 * Returns two versions of an application's kinds. A node switches to the other version at each start.
 *
 * An `item` may have a parent, and moves between areas unless they are fixed. A `stock` entry is written by its key,
 * and only the check of reused keys moves one.
 */
export const siteKinds = ({ belongs, cascades, fixesAreas }: SiteFeatures): readonly Kinds[] => {
  const child = { reference: "item", belongs: cascades ? "cascade" : true } as const;
  const plain = { reference: "item" } as const;
  const area = { area: { fixed: fixesAreas === true } };
  const stock = { area: { fixed: false }, sku: { uniqueWith: ["area"] }, label: {} };
  return [
    { item: { ...area, parent: belongs === "all-versions" ? child : plain }, stock },
    {
      item: { ...area, parent: belongs === "none" ? plain : child, secret: { index: true } },
      stock: { ...stock, label: { ordered: true } },
    },
  ];
};
