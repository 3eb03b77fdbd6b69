import { defineKinds, type KindTransaction, REMOVE, type Uuid } from "@concordat/replica";
import { expect, test } from "vitest";
import { simulate, type Workload } from "./index.js";

const old = defineKinds({
  product: {
    sku: { type: "string", required: true, unique: true },
    title: { type: "string", required: true, ordered: true },
    stock: { type: "integer", index: true },
    tags: { merge: "set", type: "string", index: true },
  },
  order: { product: { reference: "product", required: true }, quantity: { type: "integer", default: 1, index: true } },
});

const young = defineKinds({
  product: {
    sku: { type: "string", required: true, unique: true },
    name: { type: "string", required: true, stored: "title", unique: true },
    stock: { merge: "counter", index: true },
    vat: { type: "number", default: 0.19, ordered: true },
    tags: { merge: "set", type: "string" },
  },
  order: {
    product: { reference: "product", required: true },
    quantity: { type: "integer", default: 2, ordered: true },
  },
  customer: { name: { type: "string", required: true } },
});

/** The UUIDs of entries that several nodes create concurrently. */
const shared = Array.from({ length: 6 }, (_, at) => `00000000-0000-4000-8000-00000000000${at}` as Uuid);

/** A workload that writes like the application version that is running on the node. */
const sell: Workload = async ({ writer, kinds, random, turn }) => {
  await writer.transact(async (transaction) => {
    const before = transaction as KindTransaction<typeof old>;
    const after = transaction as KindTransaction<typeof young>;
    const isOld = kinds === old;
    const { entries } = await before.kinds.product.query({ limit: 8 });
    const found = entries.length === 0 ? undefined : random.pick(entries).uuid;
    const sku = `s${random.below(12)}`;
    if (random.chance(0.2)) {
      const uuid = random.pick(shared);
      if (isOld) await before.kinds.product.put(uuid, { sku, title: `t${turn}`, stock: 5 });
      else await after.kinds.product.put(uuid, { sku, name: `t${random.below(20)}`, vat: 0.07 });
    } else if (found === undefined || random.chance(0.2)) {
      if (isOld) await before.kinds.product.create({ sku, title: `t${turn}`, stock: 5 });
      else await after.kinds.product.create({ sku, name: `t${random.below(20)}`, vat: 0.07 });
    } else if (random.chance(0.4)) {
      await before.kinds.order.create({ product: found, ...(random.chance(0.5) && { quantity: 3 }) });
    } else if (random.chance(0.1)) await before.kinds.product.delete(found);
    else if (isOld) {
      await before.kinds.product.modify(found, { title: `t${turn}`, stock: turn, tags: { add: [`${turn % 3}`] } });
    } else {
      await after.kinds.product.modify(found, { stock: { increment: 1 }, vat: random.chance(0.5) ? REMOVE : turn });
    }
  });
};

test.each(Array.from({ length: 20 }, (_, at) => at + 1))(
  "nodes with two versions of an application's schema converge despite injected faults (seed %i)",
  async (seed) => {
    const outcome = await simulate({ seed, steps: 600, kinds: [old, young], workload: sell });
    expect(outcome.kind === "violation" ? `${outcome.checker}: ${outcome.message}` : "converged").toBe("converged");
  },
);
