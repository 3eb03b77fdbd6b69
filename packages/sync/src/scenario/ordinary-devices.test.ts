// A sample of the outbox model's ordinary profile, which `testing/outbox/README.md` describes.
import { defineKinds } from "@concordat/client";
import { expect, onTestFinished, test } from "vitest";
import { API_LIST } from "../testing/outbox/ordinary/api-list.js";
import { runSeed } from "../testing/outbox/ordinary/run-seed.js";
import { Device, SyncWorld } from "../testing/sync-world.js";

/** A mutant names the seeds that detect it. */
const SEEDS = process.env.CONCORDAT_ORDINARY_SEEDS?.split(",").map(Number) ?? [1, 2, 3, 4, 5, 6, 7, 8];

/** The methods that exist at run time, but that the public types omit. */
const INTERNAL = ["constructor", "attributeOf", "watchEntries", "keepEntry", "transactAtOnce", "groupsOf", "outermost"];

test("the ordinary profile passes its seeds", async () => {
  for (const seed of SEEDS) {
    const outcome = await runSeed(seed);
    if (outcome.kind === "failed") throw new Error(`Seed ${seed} fails. ${outcome.report}`);
  }
});

// The type check compares the list with the declared methods and options. This test covers what the types omit.
test("the list of methods names every method of a client, of a transaction and of their kinds", async () => {
  const kinds = defineKinds({ report: { area: { type: "string", index: true }, photo: { type: "file" } } });
  const world = new SyncWorld();
  onTestFinished(() => world.close());
  const client = await new Device(world, "ann").openTab({ kinds });
  const { result: transaction } = await client.transact((one) => one);

  expect(methodsOf(client).filter((name) => !(name in API_LIST.client))).toEqual([]);
  expect(Object.keys(transaction).filter((name) => !(name in API_LIST.transaction))).toEqual([]);
  for (const kind of [client.kinds.report, transaction.kinds.report]) {
    expect(methodsOf(kind)).toContain("modify");
    expect(methodsOf(kind).filter((name) => !(name in API_LIST.kind))).toEqual([]);
  }
});

/** Returns the names of an object's own and inherited methods, without the internal ones. */
const methodsOf = (object: object): string[] => {
  const names: string[] = [];
  for (let level = object; level && level !== Object.prototype; level = Object.getPrototypeOf(level))
    names.push(...Object.getOwnPropertyNames(level));
  return names.filter((name) => !INTERNAL.includes(name) && typeof Object(object)[name] === "function");
};
