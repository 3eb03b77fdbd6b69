// An application written for release bba23fc. A test compiles it against that release and against this version.
import {
  defineKinds,
  type KindEntry,
  type KindQuery,
  lmdbStorage,
  openReplica,
  serve,
  type Uuid,
} from "@concordat/concordat";

const kinds = defineKinds({
  customer: { name: { type: "string", required: true, unique: true }, phones: { merge: "map", type: "string" } },
  product: {
    name: { type: "string", required: true, ordered: true, stored: "title" },
    price: { type: "integer", required: true },
    stock: { merge: "counter" },
    tags: { merge: "set", type: "string" },
    vat: { type: "number", default: 0.19 },
  },
  order: {
    customer: { reference: "customer" },
    product: { reference: "product", required: true },
    payment: { type: "string", default: "cash", index: true },
    placedAt: { type: "date", required: true, ordered: true },
  },
});

const shop = await openReplica({ storage: lmdbStorage("./data"), kinds });
const tea: Uuid = await shop.kinds.product.create({ name: "Tea", price: 480, stock: 3, tags: ["new"] });
await shop.transact(async ({ kinds: { order, product } }) => {
  const found = await product.first({ where: { name: "Tea" } });
  if ((found?.attributes.stock ?? 0) < 1) throw new Error("sold out");
  await product.modify(tea, { stock: { increment: -1 }, tags: { add: ["sold"] } });
  await order.create({ product: tea, placedAt: new Date() });
});

type Order = KindEntry<typeof kinds, (typeof kinds)["order"], { product: true }>;
const titleOf = ({ attributes, included }: Order): string =>
  `${attributes.placedAt.toISOString()} ${attributes.payment} ${included.product?.attributes.name ?? "?"}`;
const newest: KindQuery<(typeof kinds)["order"], { product: true }> = {
  where: { payment: { eq: "card" }, placedAt: { gte: new Date(0) } },
  orderBy: "placedAt",
  reverse: true,
  limit: 20,
  include: { product: true },
};
const { entries, next } = await shop.kinds.order.query(newest);
const titles: string[] = entries.map(titleOf);
if (next) await shop.kinds.order.query({ ...newest, after: next });
const paid: number = await shop.kinds.order.count({ payment: "card" });
for await (const { entries: shown } of shop.kinds.order.live(newest)) if (shown.length > paid + titles.length) break;
await shop.kinds.product.delete(tea);

const { members } = await serve(shop, { directory: "./node", origin: "repl://localhost:8444" });
const token: string = await members.invite();
await members.join(token);
await shop.close();
