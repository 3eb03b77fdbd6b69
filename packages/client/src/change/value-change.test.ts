import { expect, test } from "vitest";
import { memoryClientStorage, openClient } from "../index.js";

const kinds = {
  product: { labels: { merge: "map", type: "string" }, tags: { merge: "set", type: "string" } },
} as const;
const attributes = { labels: { de: "Tee" }, tags: ["hot"] };

const open = async () => {
  const db = await openClient({ url: "/sync", user: "ann", kinds, autoSync: false, storage: memoryClientStorage() });
  return { product: db.kinds.product, id: await db.kinds.product.create(attributes) };
};

test.for<object>([
  { labels: { remove: undefined } },
  { labels: { set: undefined, remove: undefined } },
  { tags: { add: undefined } },
  { tags: { add: undefined, remove: undefined } },
])("an operation whose members are all undefined changes nothing (%#)", async (changes) => {
  const { product, id } = await open();
  await product.modify(id, changes);
  await product.modify(id, changes, { seen: attributes });
  expect((await product.get(id))?.attributes).toEqual(attributes);
});

test("an empty object empties a map", async () => {
  const { product, id } = await open();
  await product.modify(id, { labels: {} });
  expect((await product.get(id))?.attributes.labels ?? {}).toEqual({});
});
