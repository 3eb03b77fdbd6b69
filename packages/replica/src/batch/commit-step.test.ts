import type { Uuid } from "@concordat/crdt";
import { expect, onTestFinished, test } from "vitest";
import type { Kinds } from "../api/entry-kinds.js";
import { REMOVE } from "../api/removal.js";
import { admit } from "../testing/sites.js";
import { closeAll, pullOnce, refreshFrom, testNode } from "../testing/test-topology.js";
import { CHANGED } from "./change-flags.js";
import { COMMIT_STEPS } from "./commit-step.js";

const KINDS: Kinds = {
  product: {
    area: { type: "string" },
    title: { type: "string", index: true },
    cents: { type: "integer" },
    tags: { type: "string", merge: "set" },
    stock: { merge: "counter" },
  },
  till: { area: { type: "string", fixed: true } },
  order: { area: { type: "string", fixed: false }, number: { type: "integer", unique: true } },
  line: { area: { type: "string", fixed: false }, order: { reference: "order", belongs: "cascade" } },
};

const LATE_ORDER = "00000000-0000-4000-8000-000000000001" as Uuid;

/** Makes at least one write that needs each step. Returns the reports of the asserting mode. */
const reportsOfWrites = async (): Promise<string[]> => {
  const { mode, report } = COMMIT_STEPS;
  const reports: string[] = [];
  Object.assign(COMMIT_STEPS, { mode: "assert", report: ({ message }: Error) => reports.push(message) });
  onTestFinished(() => void Object.assign(COMMIT_STEPS, { mode, report }));
  const hub = await testNode("hub", { kinds: KINDS, area: "area" });
  const other = await testNode("other", { area: "area" });
  const site = await testNode("north", { area: "area" });
  onTestFinished(() => closeAll([hub, other, site]));
  const { replica } = hub;
  const tea = await replica.create({ kind: "product", area: "north", title: "Tea", tags: ["new"], stock: 3 });
  await refreshFrom(other, hub);
  await other.replica.modify(tea, { title: "Green tea", cents: "cheap" });
  await replica.modify(tea, { title: "Black tea", tags: { remove: ["new"] }, stock: { increment: 1 } });
  await pullOnce(hub, other);
  await replica.modify(tea, { title: "White tea", cents: 300 });
  const order = await replica.create({ kind: "order", area: "north", number: 1 });
  await replica.create({ kind: "line", order });
  await replica.create({ kind: "line", area: "north", order: LATE_ORDER });
  await replica.create({ kind: "order", area: "south" }, { uuid: LATE_ORDER });
  await replica.modify(order, { area: "south" });
  await replica.modify(order, { area: REMOVE });
  const till = await replica.create({ kind: "till", area: "north" });
  await expect(replica.modify(till, { area: "south" })).rejects.toThrow(/fixed/);
  await expect(replica.modify(tea, { cents: 0.5 })).rejects.toThrow(/integer/);
  await expect(replica.create({ kind: "line", order: tea })).rejects.toThrow(/kind order/);
  await expect(replica.create({ kind: "line", area: "east", order: LATE_ORDER })).rejects.toThrow(/parent/);
  admit(hub, [site]);
  await expect(replica.modify(tea, { area: "south" })).rejects.toThrow(/move/);
  return reports;
};

test("the skipped steps find nothing", async () => {
  expect(await reportsOfWrites()).toEqual([]);
});

test.for(COMMIT_STEPS.declared)("a wrong declaration of the step $name is reported", async (step) => {
  const { concerns } = step;
  onTestFinished(() => void Object.assign(step, { concerns }));
  Object.assign(step, { concerns: CHANGED.identity });
  expect(await reportsOfWrites()).toContainEqual(expect.stringContaining(`step "${step.name}" found`));
});
