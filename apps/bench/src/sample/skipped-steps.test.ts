import { openReplica, SILENT_LOG } from "@concordat/replica";
import { COMMIT_STEPS, type StepMode } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { countablePorts } from "../counts/ports.js";
import { sampleUuid } from "./sample-entries.js";
import { fillShop, openRoute, type Route, SHOP_KINDS, writeSale } from "./sample-shop.js";
import { type SaleWrites, ScriptedTill } from "./scripted-till.js";

type Extra = (writes: SaleWrites) => Promise<unknown>;

const SALES = 3;

/** Sends some sales through the sync route, the last one with `extra`, and returns the bodies of the responses. */
const responsesOf = async (mode: StepMode, extra: Extra): Promise<string[]> => {
  COMMIT_STEPS.mode = mode;
  const options = { ...countablePorts(), kinds: SHOP_KINDS, area: "area", history: true, log: SILENT_LOG };
  const shop = await openReplica({ ...options, storage: memoryStorage() });
  onTestFinished(() => shop.close());
  await fillShop(shop, 20);
  const route = openRoute(shop);
  const responses: string[] = [];
  const recording = (async (request: Request) => {
    const response = await route(request);
    responses.push(await response.clone().text());
    return response;
  }) as Route;
  const till = new ScriptedTill(async (writes, number) => {
    await writeSale(writes as never, number);
    if (number === SALES) await extra(writes);
  });
  await till.queue(SALES);
  for (const count of [0, SALES - 1]) await till.send(recording, count);
  // The till throws if the route rejects a sale.
  await till.send(recording, 1).catch(() => undefined);
  return responses;
};

const ORDER = { area: "north", number: 9, placedAt: new Date(0) };
const PRODUCT = sampleUuid(1);

test.for<[string, string | undefined, Extra]>([
  ["a second order", undefined, ({ kinds }) => kinds.order.create(ORDER)],
  ["a duplicate number", "unique_violation", ({ kinds }) => kinds.order.create({ ...ORDER, number: 1 })],
  ["a missing value", "entry_invalid", ({ kinds }) => kinds.order.create({ area: "north", number: 9 })],
  ["a parent of another kind", "entry_invalid", ({ kinds }) => kinds.line.create({ order: PRODUCT, product: PRODUCT })],
])("the sync route answers a sale with %s alike with and without skipping steps", async ([, code, extra]) => {
  const usual = COMMIT_STEPS.mode;
  onTestFinished(() => {
    COMMIT_STEPS.mode = usual;
  });
  const skipping = await responsesOf("skip", extra);
  expect(skipping).toEqual(await responsesOf("all", extra));
  expect(skipping.map((body) => JSON.parse(body).rejected?.code)).toEqual([undefined, undefined, code]);
});
