// Tests that sites and full nodes from older releases keep working in a cluster that uses writes held for review,
// parent references, composite keys and changes to permissions.
import { rm } from "node:fs/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { CLUSTER_RELEASES, sampleOf } from "../released/releases.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";
import { holdsItsPart } from "../testing/sites.js";

const arrives = (uuid: string, at: TestNode): Promise<unknown> => eventually(() => at.has(uuid), Boolean);

const reachesArea = (uuid: string, at: TestNode, area: string): Promise<unknown> =>
  eventually(
    async () => (await at.has(uuid)) && (await at.entry(uuid)).attributes.area,
    (now) => now === area,
  );

const listsConflict = (node: TestNode, kind: string): Promise<unknown> =>
  eventually(
    () => node.ask<{ conflicts: { kind: string }[] }>("GET", "/v1/conflicts"),
    ({ conflicts }) => conflicts.some((conflict) => conflict.kind === kind),
  );

const run = async (node: TestNode, command: string): Promise<void> => {
  const { exitCode, stderr } = await node.run(...command.split(" "));
  expect(exitCode, stderr).toBe(0);
};

const join = async (node: TestNode, inviter: TestNode, ...options: string[]): Promise<void> =>
  run(node, `join ${(await inviter.json<{ token: string }>("invite", ...options)).token}`);

describe.each(sampleOf(CLUSTER_RELEASES))("release %s", (release) => {
  /** Version 0.4.0 ignores `--gives` and composite keys. Later releases reject the writes that violate them. */
  const enforcesRules = release !== "700e82c";
  let directory: string;

  beforeAll(async () => {
    directory = await unpackProgram(release);
  });

  afterAll(() => rm(directory, { recursive: true }));

  /** Starts a full node that runs this version. Its schema has a parent reference and a composite key. */
  const startHub = async (): Promise<TestNode> => {
    const hub = await createNode();
    await hub.start();
    // Version 0.4.0 fails verification if it learns a schema while its database is empty.
    await hub.put({ title: "first" });
    await run(hub, "rules set patient.name type=string");
    await run(hub, "rules set visit.patient reference=patient belongs");
    await run(hub, "rules set order.number uniqueWith=area");
    return hub;
  };

  const startShop = async (inviter: TestNode, isReleased: boolean, ...options: string[]): Promise<TestNode> => {
    const shop = await createCaller("north");
    if (isReleased) shop.program = commandLineOf(directory);
    await join(shop, inviter, ..."--name north --reads all,north --writes north".split(" "), ...options);
    await shop.start();
    return shop;
  };

  it("an older site handles cascading moves, moves that are held for review or rejected, and permission changes", async () => {
    const hub = await startHub();
    const shop = await startShop(hub, true, "--gives", "south");
    const patient = await shop.put({ kind: "patient", name: "Pat" });
    const visit = await shop.put({ kind: "visit", patient });
    await arrives(visit, hub);
    await shop.patch(patient, { area: "south" });
    await reachesArea(visit, hub, "south");

    const offer = await shop.put({ title: "for everybody" });
    const forbiddenMove = shop.patch(offer, { area: "all" });
    if (enforcesRules) await expect(forbiddenMove).rejects.toThrow(/area_not_writable/);
    else {
      await forbiddenMove;
      await listsConflict(hub, "waiting");
      await arrives(await shop.put({ title: "is not held up" }), hub);
      await run(hub, "conflicts resolve --kind waiting --keep loser");
    }
    await reachesArea(offer, hub, enforcesRules ? "north" : "all");
    await holdsItsPart(shop, hub);

    await hub.pause(shop);
    const unsent = await shop.put({ title: "in the area that is taken away" });
    await run(hub, "members areas north --reads all,south --writes south");
    await hub.resume(shop);
    await Promise.all([arrives(unsent, hub), arrives(visit, shop)]);
    await shop.patch(visit, { note: "can be written although its area has a note" });
    expect((await shop.verify()).problems).toEqual([]);
  });

  it("an older full node replicates moved children and composite keys, and serves a newer site", async () => {
    const hub = await startHub();
    const released = await createNode();
    released.program = commandLineOf(directory);
    await released.start();
    await join(released, hub);
    const shop = await startShop(released, false);
    await eventually(
      () => hub.run("members", "areas", "north", "--gives", "south"),
      ({ exitCode }) => exitCode === 0,
    );

    const patient = await released.put({ kind: "patient", area: "south" });
    const visit = await released.put({ kind: "visit", patient, area: "south" });
    await arrives(visit, hub);
    await released.patch(patient, { area: "north" });
    await arrives(visit, shop);
    for (const area of ["north", "south"]) await released.put({ kind: "order", number: 1001, area });
    const duplicate = released.put({ kind: "order", number: 1001, area: "south" });
    if (enforcesRules) await expect(duplicate).rejects.toThrow(/unique_violation/);
    else await duplicate.then(() => listsConflict(hub, "unique"));

    await run(hub, "members areas north --reads all,north,offers");
    await arrives(await hub.put({ area: "offers" }), shop);
    await arrives(await shop.put({ kind: "visit", patient }), hub);
    expect((await shop.status()).site?.follows).toBe(released.origin);
    await converge(hub, released);
    expect((await released.verify()).problems).toEqual([]);
  });
});
