import { type Archive, defineKinds, openReplica, systemClock } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { onTestFinished } from "vitest";
import { type PostgresBridgeOptions, postgresBridge } from "../../src/index.js";

/** The end-to-end tests pass the same functions from the built package `concordat` instead. */
export const OWN_LIBRARY = { memoryStorage, openReplica, postgresBridge };

export const KEEP_MS = 90 * 86_400_000;

const [string, integer] = [{ type: "string" }, { type: "integer" }] as const;
const area = { ...string, index: true, fixed: true } as const;
const order = { reference: "order", belongs: "cascade" } as const;

export const KINDS = defineKinds({
  product: { area, sku: string, cents: integer },
  customer: { area },
  order: {
    area,
    customer: { reference: "customer", belongs: "cascade" },
    placedAt: { type: "date", ordered: true },
    total: integer,
    note: integer,
    remark: integer,
    paid: { merge: "counter" },
    tags: { merge: "set", type: "integer" },
  },
  line: { order, cents: integer },
  status: { order, name: string },
});

export const MAPPING: Omit<PostgresBridgeOptions, "pool"> = {
  published: ["product", "customer", "status"],
  tables: {
    order: {
      name: "orders",
      toColumns: ({ note, paid, remark, tags, total }, { isArchived }) => ({
        note,
        paid,
        remark,
        tags,
        total,
        archived: isArchived,
      }),
    },
    line: { name: "lines", toColumns: ({ cents, order }) => ({ cents, order_uuid: order }) },
  },
};

/** Opens a node whose clock can be set ahead. With an archive, the node has the retention rule. */
export const openNode = async (archive?: Archive, time = { aheadMs: 0 }, library = OWN_LIBRARY) => {
  const db = await library.openReplica({
    storage: library.memoryStorage(),
    kinds: KINDS,
    history: true,
    clock: { ...systemClock, wallMicros: () => systemClock.wallMicros() + 1_000 * time.aheadMs },
    retention: archive ? { order: { by: "placedAt", keepMs: KEEP_MS, archive } } : {},
  });
  onTestFinished(() => db.close());
  return db;
};

export type Node = Awaited<ReturnType<typeof openNode>>;
