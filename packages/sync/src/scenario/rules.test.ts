// Tests grants with `where`. `rules.property.test.ts` compares delivery with the check of single entries.
import { randomUUID } from "node:crypto";
import type { SyncResponse } from "@concordat/client/protocol";
import { defineKinds, type KindReplica, type Uuid } from "@concordat/replica";
import { expect, onTestFinished, test, vi } from "vitest";
import type { Grant } from "../index.js";
import { ChildSearches } from "../parts/subscriptions/child-searches.js";
import { CARE, CARE_KINDS, type Care, careWorld, kindsOn, nurseGrants, TODAY } from "../testing/care-world.js";
import { withCountedReads } from "../testing/counted-reads.js";
import { DAY_MS } from "../testing/sync-world.js";
import { entryUuidOf } from "../write/hashed-uuid.js";

const setUp = async (...given: Parameters<typeof careWorld>) => {
  const care = await careWorld(...given);
  onTestFinished(() => care.world.close());
  const office = kindsOn(care.node);
  const admit = async (nurse: string) => {
    const patient = await office.patient.create({ area: "north", name: `Of ${nurse}`, team: [nurse], lead: nurse });
    const visit = await office.visit.create({ patient, day: TODAY });
    const image = { name: "wound.jpg", type: "image/jpeg", bytes: new Uint8Array([1]) };
    return { patient, visit, photo: await office.photo.create({ visit, image }) };
  };
  let count = 0;
  /** Returns the code with which the node rejects Ann's transaction. */
  const send = async (...operations: object[]) => {
    count += 1;
    const writes = [{ number: 1, nonce: 1, operations }];
    const response = await care.node.post("ann", { client: `device ${count}`, writes });
    expect(response.status, care.world.logged.join()).toBe(200);
    return ((await response.json()) as SyncResponse).rejected?.code;
  };
  care.grant("ann", nurseGrants("ann"));
  return { ...care, admit, office, send, own: await admit("ann"), foreign: await admit("bob") };
};

const to = (value: unknown, seen?: unknown) => ({ merge: "register", value, seen });
const elements = (add: string[], remove: string[] = []) => ({ merge: "set", add, remove });
const modify = (kind: string, uuid: string, changes: object) => ({ op: "modify", kind, uuid, changes });
const remove = (kind: string, uuid: string) => ({ op: "delete", kind, uuid, changes: {} });
const create = (kind: string, changes: object, salt = randomUUID()) => ({
  op: "create",
  kind,
  uuid: entryUuidOf("ann", salt),
  salt,
  changes,
});

const REASSIGNMENT = { team: ["bob"], formerTeam: ["ann"] };

test("an uncovered entry answers like a missing entry", async () => {
  const { admit, foreign, node, office, own, send } = await setUp();
  const deleted = await admit("bob");
  await office.patient.delete(deleted.patient);
  const missing = { patient: randomUUID(), visit: randomUUID(), photo: randomUUID() };
  for (const { patient, photo, visit } of [foreign, deleted, missing]) {
    for (const operation of [
      modify("patient", patient, { team: elements(["ann"]) }),
      modify("visit", visit, { report: to("x") }),
      { ...modify("visit", visit, { day: to(TODAY) }), isCondition: true },
      remove("photo", photo),
      create("photo", { visit: to(visit) }),
      modify("visit", own.visit, { follows: to(visit) }),
      modify("visit", own.visit, { patient: to(patient, own.patient) }),
    ])
      expect(await send(operation), JSON.stringify(operation)).toBe("entry_not_found");
  }
  const download = async (entry: string) => {
    const headers = { "x-session": "ann" };
    const response = await node.handle(new Request(`http://localhost/sync?entry=${entry}&file=image`, { headers }));
    return [response.status, await response.text()];
  };
  expect(await download(foreign.photo)).toEqual(await download(missing.photo));
  expect(await download(deleted.photo)).toEqual(await download(missing.photo));
  expect(await download(own.photo)).toEqual([200, "\u0001"]);
});

test("a write must stay covered, and must not change what a rule tests", async () => {
  const { grant, office, own, send } = await setUp();
  const where = { patient: { or: [{ lead: "ann" }, { roles: { where: { ann: "nurse" } } }] } };
  grant("ann", [...nurseGrants("ann"), { ...CARE, reads: ["north", "south"], writes: ["north", "south"], where }]);
  const roles = (set: object, seen = {}) => ({ roles: { merge: "map", set, remove: [], seen } });
  for (const changes of [
    { team: elements(["eve"]) },
    { team: elements([], ["ann"]) },
    { formerTeam: elements(["ann"]) },
    { lead: to("eve", "ann") },
    { area: to("south", "north") },
    roles({ eve: "nurse" }),
  ])
    expect(await send(modify("patient", own.patient, changes)), JSON.stringify(changes)).toBe("not_allowed");
  expect(await send(create("patient", { area: to("north"), team: elements(["bob"]) }))).toBe("not_allowed");
  expect(await send(create("patient", { area: to("east"), team: elements(["ann"]) }))).toBe("area_not_writable");
  const south = create("patient", { area: to("south"), lead: to("ann") });
  expect(await send(south, create("visit", { patient: to(south.uuid), day: to(TODAY) }))).toBeUndefined();
  expect(await send(modify("visit", own.visit, { patient: to(south.uuid, own.patient) }))).toBe("not_allowed");
  grant("ann", [...nurseGrants("ann"), CARE]);
  expect(await send(modify("patient", own.patient, { team: elements(["eve"], ["ann"]) }))).toBeUndefined();
  expect((await office.patient.get(own.patient))?.attributes.team).toEqual(["eve"]);
});

test("values that are repeated on a lagging node undo no reassignment", async () => {
  const { foreign, grant, node, own, send, world } = await setUp();
  grant("ann", [...nurseGrants("ann"), { ...CARE, where: { patient: { lead: "ann" } } }]);
  const hub = await world.addNode();
  await kindsOn(hub).patient.modify(own.patient, { team: ["bob"], lead: "bob" });
  await kindsOn(hub).visit.modify(own.visit, { patient: foreign.patient });
  world.nowMs += 1_000;
  const form = { name: to("Edited", "Of ann"), lead: to("ann", "ann"), team: elements(["ann"], ["bob"]) };
  expect(await send(modify("patient", own.patient, form))).toBeUndefined();
  expect(await send(modify("patient", own.patient, { lead: to("ann", "eve") }))).toBeUndefined();
  expect(await send(modify("visit", own.visit, { patient: to(own.patient, own.patient) }))).toBeUndefined();
  await world.meet();
  const { patient, visit } = kindsOn(node);
  expect((await patient.get(own.patient))?.attributes).toMatchObject({ name: "Edited", lead: "bob", team: ["bob"] });
  expect((await visit.get(own.visit))?.attributes.patient).toBe(foreign.patient);
});

test("a change of parent gives the user no further right", async () => {
  const { admit, grant, office, own, send } = await setUp();
  const [second, former] = [await admit("ann"), await admit("ann")];
  await office.patient.modify(former.patient, REASSIGNMENT);
  const move = (from: typeof own, target: Uuid) =>
    send(modify("visit", from.visit, { patient: to(target, from.patient) }));
  expect(await move(former, own.patient)).toBe("not_allowed");
  await office.patient.modify(second.patient, { lead: "eve" });
  const withoutPhotos = { ...CARE, kinds: ["patient", "visit"], where: { patient: { team: "ann" } } } as const;
  grant("ann", [withoutPhotos, { ...CARE, where: { patient: { lead: "ann" } } }]);
  expect(await move(second, own.patient)).toBe("not_allowed");
  grant("ann", [
    { ...CARE, kinds: ["visit"] },
    { ...CARE, where: { patient: { lead: "ann" } } },
  ]);
  expect(await move(second, own.patient)).toBe("not_allowed");
  grant("ann", [...nurseGrants("ann"), { ...CARE, where: { patient: { lead: "ann" } } }]);
  expect(await move(second, own.patient)).toBeUndefined();
});

test("late work arrives, and the former nurse does not even learn the UUIDs of later entries", async () => {
  const { admit, node, office, openTablet, own } = await setUp();
  await admit("ann");
  const { db, device } = await openTablet("ann");
  await db.kinds.visit.modify(own.visit, { report: "Late" });
  // The change feed delivers the photo before the patient.
  const { result: later } = await (node.db as unknown as KindReplica<Care>).transact(async ({ kinds }) => {
    const photo = await kinds.photo.create({ visit: own.visit, caption: "Secret" });
    await kinds.patient.modify(own.patient, REASSIGNMENT);
    return photo;
  });
  await office.patient.modify(own.patient, { name: "Secret" });
  await db.sync();
  expect((await office.visit.get(own.visit))?.attributes.report).toBe("Late");
  expect([await db.kinds.patient.count(), await db.kinds.visit.count(), await db.kinds.photo.count()]).toEqual([
    1, 1, 1,
  ]);
  expect(device.heard.join()).not.toMatch(new RegExp(`Secret|${later}`));
});

test("a load sends nothing from a revoking commit that is stored but has not finished", async () => {
  const { node, own } = await setUp();
  const { parts } = (await (await node.post("ann", {})).json()) as SyncResponse;
  const [stored, finished] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let isHolding = false;
  const openStore = node.storage.openStore.bind(node.storage);
  node.storage.openStore = async (...given) => {
    const store = await openStore(...given);
    const commit = store.commit.bind(store);
    store.commit = async (...batch) => {
      await commit(...batch);
      if (!isHolding) return;
      stored.resolve();
      await finished.promise;
    };
    return store;
  };
  await node.restart(CARE_KINDS);
  let revoking: Promise<unknown> | undefined;
  // The commit falls between the search for the patients and the search for their descendants.
  const search = vi.spyOn(ChildSearches.prototype, "run");
  onTestFinished(() => search.mockRestore());
  search.mockImplementationOnce(async function (this: ChildSearches, ...given) {
    isHolding = true;
    revoking = (node.db as unknown as KindReplica<Care>).transact(async ({ kinds }) => {
      await kinds.patient.modify(own.patient, REASSIGNMENT);
      await kinds.photo.create({ visit: own.visit, caption: "Secret" });
    });
    await stored.promise;
    return this.run(...given);
  });
  const tags = parts.map(({ area, kind, tag }) => [area, kind, tag]);
  const text = await (await node.post("ann", { tags })).text();
  finished.resolve();
  await revoking;
  expect(text).not.toContain("Secret");
  expect((JSON.parse(text) as SyncResponse).dropped).toHaveLength(3);
});

test("a resend after a restore does not change what a rule tests", async () => {
  const { grant, node, openTablet, own } = await setUp();
  const restore = await node.backUp();
  const { db } = await openTablet("ann", [CARE]);
  await db.kinds.patient.modify(own.patient, { name: "Resent" });
  await db.kinds.patient.modify(own.patient, { team: { add: ["eve"] } });
  await db.sync();
  await restore();
  grant("ann", nurseGrants("ann"));
  await db.sync();
  expect((await kindsOn(node).patient.get(own.patient))?.attributes).toMatchObject({ name: "Resent", team: ["ann"] });
  expect(db.status().rejected).toMatchObject([{ code: "not_allowed" }]);
});

test("a rule can test an integer beyond 2^53", async () => {
  const { grant, node, own } = await setUp();
  await node.restart(defineKinds({ ...CARE_KINDS, patient: { ...CARE_KINDS.patient, staff: {} } }));
  const staff = 2n ** 60n;
  await kindsOn(node).patient.modify(own.patient, { staff } as never);
  const hasPatient = async (value: bigint | string): Promise<boolean> => {
    grant("ann", [{ ...CARE, where: { patient: { staff: value } } as never }]);
    return (await (await node.post("ann", {})).text()).includes(own.patient);
  };
  expect([await hasPatient(staff), await hasPatient(`${staff}`)]).toEqual([true, false]);
});

test("an assignment ends a long poll, and a change of a foreign entry does not", async () => {
  const { foreign, node, office, world } = await setUp();
  const { parts } = (await (await node.post("ann", {})).json()) as SyncResponse;
  const poll = node.post("ann", { tags: parts.map(({ area, kind, tag }) => [area, kind, tag]), waitMs: 25_000 });
  await vi.waitUntil(() => world.waitingRequests === 1, { timeout: 20_000 });
  await office.patient.modify(foreign.patient, { name: "Renamed" });
  await node.post("ann", { client: "other" });
  await office.patient.modify(foreign.patient, { team: { add: ["ann"] } });
  expect(await (await poll).text()).toContain(foreign.photo);
});

test("a parent can be deleted unless it has a child that the user may not read", async () => {
  const { admit, grant, office, own, send } = await setUp();
  const bare = await admit("ann");
  await office.photo.delete(bare.photo);
  grant("ann", [{ ...CARE, kinds: ["patient", "visit"], where: { patient: { team: "ann" } } }]);
  expect(await send(remove("patient", own.patient))).toBe("not_allowed");
  expect(await send(remove("patient", bare.patient))).toBeUndefined();
  expect(await send(remove("visit", bare.visit))).toBeUndefined();
  expect(await office.visit.count()).toBe(2);
});

test("a transaction can delete a parent before its children", async () => {
  const { office, own, send } = await setUp();
  const member = await office.patient.create({ area: "north", household: own.patient });
  expect(await send(remove("patient", own.patient), remove("patient", member))).toBeUndefined();
  expect(await office.patient.count()).toBe(1);
});

test.for<[string, Grant<Care>]>([
  ["with", nurseGrants("ann")[0] as Grant<Care>],
  ["without", CARE],
])("a window by day limits the cascading children of a grant %s a rule", async ([, grant]) => {
  const { foreign, office, openTablet, own, world } = await setUp({
    windows: { visit: { by: "day", keepMs: DAY_MS } },
  });
  await office.patient.delete(foreign.patient);
  const { db } = await openTablet("ann", [grant]);
  const countsAfter = async (hours: number) => {
    world.nowMs += hours * 3_600_000;
    await db.sync();
    return [await db.kinds.patient.count(), await db.kinds.visit.count(), await db.kinds.photo.count()];
  };
  // The world starts at 08:00 UTC.
  expect(await countsAfter(39)).toEqual([1, 1, 1]);
  expect(await countsAfter(1)).toEqual([1, 0, 0]);
  await db.kinds.patient.delete(own.patient);
  await db.sync();
  expect(db.status().rejected).toMatchObject([{ code: "version_mismatch" }]);
});

test.for<[unknown, RegExp]>([
  [undefined, /must map kinds/],
  [{}, /"patient" has no conditions/],
  [{ patient: undefined }, /must be an object/],
  [{ patient: {} }, /empty condition/],
  [{ patient: { team: undefined } }, /undefined/],
  [{ patient: { team: { in: [undefined] } } }, /"team"/],
  [{ patient: { team: {} } }, /empty/],
  [{ patient: { lead: null } }, /"lead"/],
  [{ patient: { or: [{ team: "ann" }, {}] } }, /empty condition/],
  [{ patient: { lead: { startsWith: "" } } }, /empty string/],
  [{ patient: { teem: "ann" } }, /"teem"/],
  [{ patients: { team: "ann" } }, /"patients"/],
  [{ visit: { nurse: "ann" } }, /"patient" has no conditions/],
  [{ patient: { household: { where: { team: "ann" } } } }, /tests other entries/],
  [{ patient: { "visit.patient": { where: { nurse: "ann" } } } }, /tests other entries/],
  [{ patient: { roles: { where: {} } } }, /empty condition/],
  [{ patient: { roles: { where: { ann: { ne: "banned" } } } } }, /member "ann"/],
  [{ patient: { roles: { where: { or: [{ ann: { present: false } }] } } } }, /member "ann"/],
  [{ patient: { $meta: { createdAt: { gte: new Date(0) } } } }, /createdAt/],
])("the doubtful rule %j fails the request", async ([where, message]) => {
  const { grant, node, world } = await setUp();
  grant("ann", [{ ...CARE, where: where as never }]);
  expect((await node.post("ann", {})).status).toBe(500);
  expect(world.logged.map(String)).toEqual([expect.stringMatching(message)]);
});

test("an idle poll reads no entry, and a rule that keeps changing does not fill the cache", async () => {
  const { grant, node, world } = await setUp({ limits: { cacheBytesMax: 200_000 } });
  let rows = 0;
  withCountedReads(node.storage, (count) => {
    rows += count;
  });
  await node.restart(CARE_KINDS);
  const { parts } = (await (await node.post("ann", {})).json()) as SyncResponse;
  const tags = parts.map(({ area, kind, tag }) => [area, kind, tag]);
  const poll = async () => {
    rows = 0;
    expect(await (await node.post("ann", { tags })).json()).toMatchObject({ parts: [], dropped: [] });
    return rows;
  };
  const idle = await poll();
  for (let at = 0; at < 200; at += 1) {
    grant("ann", [{ ...CARE, where: { patient: { team: "ann", lead: { ne: `${at}` } } } }]);
    expect(await poll()).toBeGreaterThan(idle);
  }
  grant("ann", []);
  rows = 0;
  await node.post("ann", {});
  expect([idle, world.logged]).toEqual([rows, []]);
});

test("the route warns of a unique attribute under a rule", async () => {
  const { node, world } = await setUp();
  const patient = { ...CARE_KINDS.patient, number: { type: "string", uniqueWith: ["area"] } } as const;
  const visit = { ...CARE_KINDS.visit, slot: { type: "string", uniqueWith: ["patient"] } } as const;
  await node.restart(defineKinds({ ...CARE_KINDS, patient, visit }));
  world.logged.length = 0;
  await node.post("ann", {});
  expect(world.logged).toEqual([expect.stringMatching(/ patient\.number is unique/)]);
});
