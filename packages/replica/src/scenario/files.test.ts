import { expect, onTestFinished, test } from "vitest";
import { defineKinds, openReplica } from "../index.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";

const file = (length: number) => ({ name: "tea.jpg", type: "image/jpeg", bytes: new Uint8Array(length) });

const open = async () => {
  const kinds = defineKinds({ product: { price: { type: "integer" } }, photo: { image: { type: "file" } } });
  const db = await openReplica({ storage: countingStorage(), kinds });
  onTestFinished(() => db.close());
  return db.kinds;
};

test.for([
  [{ merge: "set" }],
  [{ required: true }],
  [{ default: file(0) }],
  [{ unique: true }],
  [{ index: true }],
  [{ ordered: true }],
  [{ indexWith: ["title"] }],
  [{}, { uniqueWith: ["image"] }],
])("a file cannot be declared with %j", ([rules, title = {}]) => {
  const define = () => defineKinds({ photo: { image: { type: "file", ...rules }, title } } as never);
  expect(define).toThrow(
    expect.objectContaining({ code: "invalid_schema", message: expect.stringContaining("a file") }),
  );
});

test("a file has exactly a name, a type and up to 4,000,000 bytes", async () => {
  const { photo } = await open();
  await photo.create({ image: file(4_000_000) });
  for (const image of [file(4_000_001), { ...file(1), size: 1 }, { ...file(1), name: 7 }, file(1).bytes])
    await expect(photo.create({ image: image as never })).rejects.toMatchObject({ code: "entry_invalid" });
});

test("a query on the largest kind reads no files", async () => {
  const { photo, product } = await open();
  for (let price = 0; price < 10; price += 1) await product.create({ price });
  await photo.create({ image: file(1) });
  for (const read of [() => product.query(), () => product.sum("price")])
    expect((await readsOf(read)).entries).toBe(10);
});
