// An application written for release 8500a0a. A test compiles it against that release and against this version.
import { defineKinds, memoryStorage, openReplica } from "@concordat/concordat";

const kinds = defineKinds({
  order: {
    shop: { type: "string", required: true, indexWith: ["placedAt", "cents"] },
    number: { type: "integer", uniqueWith: ["shop"] },
    placedAt: { type: "date", required: true },
    cents: { type: "integer", required: true },
  },
});

const db = await openReplica({ storage: memoryStorage(), kinds, history: true });
const rows = await db.kinds.order.totals({
  where: { or: [{ shop: "bern" }, { number: { present: true } }], cents: { ne: 0 } },
  by: ["shop", { attribute: "placedAt", per: "month", timeZone: "Europe/Zurich" }],
  of: "cents",
});
for (const { group, count, sum } of rows) {
  const shop: string | undefined = group.shop;
  const month: string | undefined = group.placedAt;
  const average: number = sum / count;
  process.stdout.write(`${shop} ${month} ${average}\n`);
}
for await (const live of db.kinds.order.liveTotals({ of: "cents" })) if ((live[0]?.sum ?? 0) > 100) break;
await db.close();
