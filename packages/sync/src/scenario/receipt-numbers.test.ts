// Tests the two ways to number receipts that the recipe warns of, next to the way that it recommends.
import { defineKinds } from "@concordat/replica";
import { expect, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { oneDevice } from "../testing/one-device.js";

const kinds = defineKinds({
  ...KINDS,
  task: { ...KINDS.task, last: { type: "integer", default: 0 } },
  project: { ...KINDS.project, number: { type: "integer", uniqueWith: ["area"] } },
});

test.for([
  { method: "maximum", numbers: [1, 3, 4, 5, 6] },
  { method: "counter", numbers: [1, 3, 4] },
  { method: "register", numbers: [1, 2, 3] },
])("with a $method, six sales and one rejection leave $numbers", async ({ method, numbers }) => {
  const { device, id } = await oneDevice(1, { replica: { kinds } });
  const db = await device.openTab({ kinds });
  await db.sync();
  const sell = (area: string) =>
    db.transact(async ({ kinds: { project, task } }) => {
      const { last = 0, votes = 0 } = (await task.get(id))?.attributes ?? {};
      const number = ({ maximum: await project.max("number"), counter: votes, register: last }[method] ?? 0) + 1;
      if (method === "counter") await task.modify(id, { votes: { increment: 1 } });
      if (method === "register") await task.modify(id, { last: number });
      await project.create({ area, number });
    });
  for (const areas of [["north", "forbidden", "north", "north"], ["north"], ["north"]]) {
    for (const area of areas) await sell(area);
    await db.sync();
  }
  const { entries } = await db.kinds.project.query({ orderBy: "number" });
  expect(entries.map(({ attributes }) => attributes.number)).toEqual(numbers);
});
