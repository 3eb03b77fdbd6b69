/*
 * These tests cover a node that pulls from an outdated partner in the middle of a rejoin. The outdated partner has
 * missed the same purged deletions, so it still has data that the rejoin's supplier has removed. See
 * packages/replica/src/replacement/README.md.
 */

import type { Uuid } from "@concordat/crdt";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { REMOVE } from "../api/removal.js";
import { Gate } from "../testing/gate.js";
import { eventually } from "../testing/links.js";
import {
  closeAll,
  createEntries,
  dial,
  expectConverged,
  heal,
  pullOnce,
  type TestNode,
  topology,
} from "../testing/test-topology.js";
import { held } from "../testing/wire.js";

const WEEK_MS = 7 * 86_400_000;
/** A full copy is sent in UUID order, so a rejoin processes these entries first. */
const DELETED = "00000000-0000-4000-8000-000000000001" as Uuid;
const EDITED = "00000000-0000-4000-8000-000000000002" as Uuid;
const KEPT = "00000000-0000-4000-8000-000000000003" as Uuid;

let supplier: TestNode;
let outdated: TestNode;
let returning: TestNode;
let nodes: TestNode[];

beforeEach(async () => {
  nodes = await topology(["supplier", "outdated", "returning"]);
  [supplier, outdated, returning] = nodes as [TestNode, TestNode, TestNode];
  await createEntries(supplier, 30);
  await heal(nodes);
});

afterEach(() => closeAll(nodes));

/** Makes both other nodes miss a purged removal. Only the outdated node has the data from before the removal. */
const missRemoval = async (remove: () => Promise<unknown>): Promise<void> => {
  await supplier.replica.create({ title: "deleted" }, { uuid: DELETED });
  await supplier.replica.create({ title: "edited", tags: ["x", "y"], settings: { k: 1, l: 2 } }, { uuid: EDITED });
  await supplier.replica.create({ title: "kept" }, { uuid: KEPT });
  await pullOnce(outdated, supplier);
  await remove();
  for (const { clock } of nodes) clock.advance(3 * WEEK_MS);
  expect(await supplier.replica.purge()).toMatchObject({ kind: "purged", entries: 1 });
};

/** Pulls from the outdated node while the rejoin waits for the end of its stream. Returns the rejoin's outcome. */
const pullDuringRejoin = async (): Promise<unknown> => {
  const gate = new Gate();
  const slow = held(dial(returning, supplier), ({ type }) => (type === "end" ? gate.pass() : undefined));
  const rejoining = outcomeOf(returning.replica.pullFrom(slow));
  await gate.reached;
  await eventually(async () => expect(await returning.replica.get(KEPT)).toBeDefined());
  await pullOnce(returning, outdated);
  gate.open();
  return rejoining;
};

const interruptRejoin = async (): Promise<void> => {
  expect(await pullOnce(returning, supplier, { afterFrames: 9 })).toBe("cut");
  expect(await returning.replica.get(KEPT)).toBeDefined();
};

const pullWhileInterrupted = async (): Promise<void> => {
  await interruptRejoin();
  await pullOnce(returning, outdated);
};

/** Pulls from the outdated node after the request to resume the rejoin, and before the reply. */
const pullWhileResuming = async (): Promise<void> => {
  await interruptRejoin();
  const gate = new Gate();
  const slow = held(dial(returning, supplier), ({ type }) => (type === "begin" ? gate.pass() : undefined));
  const rejoining = outcomeOf(returning.replica.pullFrom(slow));
  await gate.reached;
  await pullOnce(returning, outdated);
  gate.open();
  await rejoining;
};

describe.each([
  ["is running", pullDuringRejoin],
  ["is interrupted", pullWhileInterrupted],
  ["is about to resume", pullWhileResuming],
])("a pull from an outdated partner while a rejoin %s", (_, pullFromOutdated) => {
  test.each([
    ["a deleted entry", () => supplier.replica.delete(DELETED)],
    ["a removed value", () => supplier.replica.modify(EDITED, { title: REMOVE, settings: { remove: ["l"] } })],
    ["a removed set element", () => supplier.replica.modify(EDITED, { tags: { remove: ["x"] } })],
    ["a removed map key", () => supplier.replica.modify(EDITED, { settings: { remove: ["k"] } })],
  ])("pulling from an outdated partner during a rejoin does not revive %s", async (_, remove) => {
    await missRemoval(remove);
    // The returning node may withhold the element, which changes the entry's version.
    const read = async ({ replica }: TestNode) =>
      (await replica.getMany([DELETED, EDITED])).map((entry) => entry?.attributes);
    const expected = await read(supplier);
    await pullFromOutdated();
    await pullOnce(returning, supplier);
    expect(await read(returning)).toEqual(expected);
    await heal(nodes);
    await expectConverged(nodes);
  });
});

test("a rejoin does not restart if an outdated partner sends only new writes and undeleted data", async () => {
  await missRemoval(async () => {
    const uuid = await supplier.replica.create({ title: "never replicated" });
    await supplier.replica.delete(uuid);
  });
  await outdated.replica.modify(EDITED, { title: "new", tags: { add: ["z"] } });
  await outdated.replica.create({ title: "new" }, { uuid: "00000000-0000-4000-8000-000000000000" as Uuid });
  expect(await pullDuringRejoin()).toMatchObject({ kind: "applied" });
  await heal(nodes);
  await expectConverged(nodes);
});
