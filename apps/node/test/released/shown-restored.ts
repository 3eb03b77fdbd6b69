import type { Uuid } from "@concordat/crdt";
import { defineKinds, type KindReplica } from "@concordat/replica";

export const RESTORED_KINDS = defineKinds({
  product: {
    sku: { type: "string", unique: true },
    price: { type: "integer" },
    stock: { merge: "counter" },
    tags: { merge: "set", type: "string" },
  },
  order: { status: { type: "string" } },
  line: { order: { reference: "order", belongs: "cascade" }, quantity: { type: "integer" } },
});

export type RestoredNode = KindReplica<typeof RESTORED_KINDS>;

/** The contents of `restored.json`. */
export interface StoredRestores {
  /** The time of the last write. Tests set their clock to it. */
  readonly shownAt: string;
  readonly uuids: Readonly<Record<"settled" | "lateSale" | "twoCopies" | "savedTwice" | "order" | "line", Uuid>>;
  /** The transaction that changed the price of `settled` before its deletion. */
  readonly earlierTransaction: string;
  /** The results of `readRestored`. */
  readonly shown: Readonly<Record<"first" | "second", unknown>>;
}

/** Returns the node's entries with their versions and times, as JSON. */
export const readRestored = async (node: RestoredNode): Promise<unknown> =>
  JSON.parse(JSON.stringify((await node.list()).entries));
