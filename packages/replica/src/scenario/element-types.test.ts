import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { type Kinds, openReplica } from "../index.js";

const kinds: Kinds = { list: { tags: { merge: "set", type: "string" }, prices: { merge: "map", type: "integer" } } };

test.each([
  [{ tags: ["tea", 7] }, '"tags" must be a string, but got 7.'],
  [{ prices: { tea: 480, coffee: "free" } }, '"prices" must be an integer, but got "free".'],
])("the error for %j describes the part that has the wrong type", async (attributes, message) => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  await expect(db.create({ kind: "list", ...attributes })).rejects.toMatchObject({
    code: "entry_invalid",
    message: expect.stringContaining(message),
  });
});
