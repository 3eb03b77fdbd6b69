import type { JsonObject, SchemaJson } from "@concordat/http-api/json";
import { expect, it } from "vitest";
import { defaultOrder } from "./sort-order.js";

const merge = "register";
const schema: SchemaJson = {
  attributes: {},
  kinds: {
    product: { name: { merge, type: "string", ordered: true } },
    sale: { product: { merge, reference: true, ordered: true }, at: { merge, type: "date", ordered: true } },
  },
};

it.each<[string, JsonObject, number, object]>([
  ["product", { name: "Tea" }, 1_000_000, { sort: "name" }],
  ["note", { title: "Hello" }, 100, { sort: "title" }],
  ["note", { title: "Hello" }, 1_000_000, {}],
  ["sale", { state: "paid" }, 100, { isNewestFirst: true }],
  ["sale", { state: "paid" }, 1_000_000, { sort: "-at" }],
])(
  "chooses the default sort order for the kind %s, given the sample %j and %i entries",
  (kind, attributes, count, order) => {
    expect(defaultOrder(schema, kind, [{ uuid: "u", attributes: { kind, ...attributes } }], count)).toEqual(order);
  },
);
