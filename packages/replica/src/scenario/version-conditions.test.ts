import type { Uuid } from "@concordat/crdt";
import { afterEach, expect, test } from "vitest";
import { type Entry, REMOVE, ReplicaError, type Schema } from "../index.js";
import { closeAll, expectSound, type TestNode, testNode } from "../testing/test-topology.js";

const schema: Schema = { owner: { reference: true }, tags: { merge: "set" } };
const ABSENT = "33333333-3333-4333-8333-333333333333" as Uuid;

let node: TestNode;

afterEach(async () => {
  await expectSound([node]);
  await closeAll([node]);
});

const read = async (uuid: Uuid): Promise<Entry> => (await node.replica.get(uuid)) as Entry;

/** Returns whether a write with `ifVersion: version` succeeds. */
const writes = async (uuid: Uuid, version: string): Promise<boolean> => {
  try {
    await node.replica.modify(uuid, { title: `after ${version}` }, { ifVersion: version });
    return true;
  } catch (error) {
    expect(error).toMatchObject({ code: "version_mismatch" });
    expect(error).toBeInstanceOf(ReplicaError);
    return false;
  }
};

test("an entry's version changes with its visible values, and a write based on an outdated view is rejected", async () => {
  node = await testNode("a", { attributes: schema });
  const uuid = await node.replica.create({ title: "report", owner: ABSENT });
  const hidden = await read(uuid);
  expect(await writes(uuid, hidden.version)).toBe(true);

  const before = await read(uuid);
  await node.replica.create({ name: "owner" }, { uuid: ABSENT });
  const shown = await read(uuid);
  expect(shown.version).not.toBe(before.version);
  expect(await writes(uuid, before.version)).toBe(false);
  expect(await writes(uuid, shown.version)).toBe(true);

  const { version } = await read(uuid);
  await node.replica.delete(ABSENT);
  expect((await read(uuid)).version).not.toBe(version);
  // The older version is still accepted, because its reader had seen the owner and all other values.
  expect(await writes(uuid, version)).toBe(true);
  expect(await writes(uuid, version)).toBe(false);
});

test("a purge does not change an entry's version, and causes no conditional write to fail", async () => {
  node = await testNode("a", { attributes: schema });
  const uuid = await node.replica.create({ title: "report", tags: ["a", "b"], text: "gone" });
  await node.replica.modify(uuid, { tags: { remove: ["a"] }, text: REMOVE });
  const { version } = await read(uuid);
  node.clock.micros += 8 * 86_400_000_000;
  await node.replica.purge();
  expect((await read(uuid)).version).toBe(version);
  expect(await writes(uuid, version)).toBe(true);
  expect(await writes(uuid, version)).toBe(false);
});

test("version strings from release 0.1 still match entries that have not been written since", async () => {
  node = await testNode("a", { attributes: schema });
  const uuid = await node.replica.create({ title: "report", owner: ABSENT, tags: ["a", "b"] });
  await node.replica.modify(uuid, { tags: { remove: ["a"] } });
  const { version } = await read(uuid);
  const [former = ""] = version.split(".");
  expect(former).toMatch(/^[0-9a-f]{16}$/);
  expect(former).not.toBe(version);
  expect(await writes(uuid, former)).toBe(true);
  expect(await writes(uuid, former)).toBe(false);
  await node.replica.transact(async (transaction) => {
    const { version: inside = "" } = (await transaction.get(uuid)) ?? {};
    expect(await transaction.isAt(uuid, inside)).toBe(true);
    expect(await transaction.isAt(uuid, version)).toBe(false);
    await transaction.modify(uuid, { title: "again" }, { ifVersion: inside });
    expect(await transaction.isAt(uuid, inside)).toBe(false);
  });
});
