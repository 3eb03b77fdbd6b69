// Creations with the same origin are one entry. A site must not be able to use that rule to read or move an entry of
// another area, whichever origin it claims and whichever full node it uses.

import {
  type AttributeState,
  type ChangeId,
  type EntryState,
  FIRST_PARENT,
  FOLLOWS,
  ORIGIN,
  type Uuid,
} from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { describe, expect, onTestFinished, test } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import { UNCHECKED_ORIGINS } from "../database/checked-origins.js";
import { FORMAT } from "../database/meta.js";
import { defineKinds } from "../index.js";
import { writeNamed } from "../merge-type/merge-type-writes.js";
import { backupOf } from "../testing/backups.js";
import { openFaultySite, sharedRights, valueAt } from "../testing/faulty-site.js";
import { claimOf, dialLiar, madeUpEntry } from "../testing/lying-partner.js";
import { admit, follow } from "../testing/sites.js";
import { expectConverged, pullOnce, refreshFrom, restart, type TestNode, testNode } from "../testing/test-topology.js";

const uuid = "22222222-2222-4222-8222-222222222222" as Uuid;
const SECRET = "the secret";

type Cluster = Awaited<ReturnType<typeof openFaultySite>>;

const conflictsAt = async ({ replica }: TestNode) => (await replica.conflicts()).conflicts;

/** Returns a creation that claims to have moved from `origin` to `area`. */
const moved = (created: ChangeId, at: ChangeId, origin: string, area: string, followedMicros?: number): EntryState => {
  const placed = valueAt(at, area);
  const attributes = new Map<string, AttributeState>([
    ["area", followedMicros ? writeNamed(placed, FOLLOWS, encodeValue([uuid, followedMicros]), at) : placed],
    [ORIGIN, writeNamed(valueAt(at), ORIGIN, encodeValue(origin), at)],
  ]);
  return madeUpEntry(created, { attributes });
};

const movedNow = ({ now, pass }: Cluster, origin: string, area = "liar"): EntryState => {
  pass(1_000);
  const created = now();
  pass(1_000);
  return moved(created, now(), origin, area);
};

/** Expects that the secret is still in `area`, and has not reached the faulty site. */
const expectSecretIn = async ({ hq, hq2, liar, sync }: Cluster, area: string): Promise<void> => {
  await sync();
  await sync();
  await follow(liar, hq).catch(() => undefined);
  expect(Buffer.from(await backupOf(liar)).includes(SECRET)).toBe(false);
  const hidden = (await conflictsAt(hq)).flatMap(({ losers }) => losers.map(({ attributes }) => attributes));
  const sides = [(await hq.replica.get(uuid))?.attributes, ...hidden];
  expect(sides.find((side) => side?.secret)?.area).toBe(area);
  await expectConverged([hq, hq2]);
};

describe("a site that claims an origin", () => {
  const cases = [["south"], ["south", "office"], ["liar", "office"]].flatMap((path) =>
    ["south", "liar"].flatMap((origin) =>
      ["before the entry", "at the same hub", "at another hub"].map((when) => ({ path, origin, when })),
    ),
  );
  // Until a hub knows that an entry has left a site's area, the site may also write the entry's own area.
  const isRace = ({ path, origin, when }: (typeof cases)[number]): boolean =>
    path[0] === "liar" && origin === "liar" && when === "at another hub";

  test.each(cases.filter((one) => !isRace(one)))("gains nothing: %j", async ({ path, origin, when }) => {
    const cluster = await openFaultySite();
    const { hq, hq2, now, pass, send } = cluster;
    const early = now();
    const claim = async (): Promise<void> => {
      pass(1_000);
      await send(hq, [moved({ ...early, ts: early.ts + 1 }, now(), origin, "liar", 2 ** 52)]);
      pass(1_000);
    };
    if (when === "before the entry") await claim();
    const { replica } = when === "at the same hub" ? hq : hq2;
    const [first = "", last = first] = path;
    await replica.create({ area: first, secret: SECRET }, { uuid });
    pass(1_000);
    await replica.modify(uuid, { area: last });
    if (when !== "before the entry") await claim();
    await expectSecretIn(cluster, last);
  });

  test.each(["keep-winner", "keep-loser"] as const)("gains nothing from a waiting write and %s", async (action) => {
    const cluster = await openFaultySite();
    const { hq, now, pass, send, south } = cluster;
    pass(1_000);
    const created = now();
    await send(hq, [madeUpEntry(created, { attributes: new Map([["area", valueAt(created, "liar")]]) })]);
    pass(1_000);
    await send(hq, [moved(created, now(), "south", "office")]);
    const [waiting] = await conflictsAt(hq);
    await hq.replica.resolveConflict(waiting?.id as string, { action });
    await south.replica.create({ area: "south", secret: SECRET }, { uuid });
    await expectSecretIn(cluster, "south");
  });
});

describe("a site that names a parent", () => {
  const kinds = defineKinds({
    folder: {
      area: { type: "string", fixed: false },
      parent: { reference: "folder", belongs: true },
      secret: { type: "string" },
    },
  });

  const openFolders = async () => {
    const cluster = await openFaultySite({ ...{ kinds } });
    const { hq, now, pass } = cluster;
    const [own, foreign] = await Promise.all(
      ["liar", "office"].map((area) => hq.replica.create({ kind: "folder", area })),
    );
    /** Returns a creation in the site's own folder, with further attributes. */
    const inOwnFolder = (others: (at: ChangeId) => Record<string, AttributeState>): EntryState => {
      pass(1_000);
      const created = now();
      pass(1_000);
      const at = now();
      const attributes = { kind: valueAt(created, "folder"), parent: valueAt(at, own), ...others(at) };
      return madeUpEntry(created, { attributes: new Map(Object.entries(attributes)) });
    };
    return { ...cluster, own: own as Uuid, foreign: foreign as Uuid, inOwnFolder };
  };

  test("gains nothing from a false first parent", async () => {
    const cluster = await openFolders();
    const { foreign, hq, hq2, inOwnFolder, send, sync } = cluster;
    await sync();
    const claim = (at: ChangeId) => writeNamed(valueAt(at), FIRST_PARENT, encodeValue(foreign), at);
    await send(hq, [inOwnFolder((at) => ({ area: valueAt(at, "liar"), [ORIGIN]: claim(at) }))]);
    await hq2.replica.create({ kind: "folder", parent: foreign, secret: SECRET }, { uuid });
    await expectSecretIn(cluster, "office");
  });

  test("does not regain a child that was taken from its folder", async () => {
    const cluster = await openFolders();
    const { foreign, hq, inOwnFolder, own, send } = cluster;
    await hq.replica.create({ kind: "folder", parent: own }, { uuid });
    await hq.replica.modify(uuid, { parent: foreign, secret: SECRET });
    await send(hq, [inOwnFolder((at) => ({ area: valueAt({ ...at, ts: at.ts - 1_000_000 }, "liar") }))]);
    await expectSecretIn(cluster, "office");
  });

  test("does not regain an entry with an earlier creation that has a parent", async () => {
    const cluster = await openFolders();
    const { hq, inOwnFolder, pass, send } = cluster;
    const created = inOwnFolder((at) => ({ area: valueAt({ ...at, ts: at.ts - 1_000_000 }, "liar") }));
    pass(1_000);
    await hq.replica.create({ kind: "folder", area: "liar" }, { uuid });
    pass(1_000);
    await hq.replica.modify(uuid, { area: "office", secret: SECRET });
    await send(hq, [created]);
    await expectSecretIn(cluster, "office");
  });

  test("does not adopt an entry by giving its own creation to that entry's area", async () => {
    const cluster = await openFolders();
    const { foreign, hq, inOwnFolder, liar, send, south } = cluster;
    admit(hq, [liar, south], ({ name }) => ({ reads: [name], writes: [name] }));
    await hq.replica.create({ kind: "folder", parent: foreign, secret: SECRET }, { uuid });
    await send(hq, [inOwnFolder((at) => ({ area: valueAt(at, "office") }))]);
    expect((await hq.replica.get(uuid))?.attributes).toMatchObject({ area: "office", parent: foreign });
  });
});

describe("a false origin that no full node has checked", () => {
  /** Sends `state` as a full node. Without `features`, it checks no origins. */
  const relay = async (hub: TestNode, state: EntryState, features: string[] = []): Promise<void> => {
    const { server } = state.createdAt;
    const begin = { servers: [server], rows: [claimOf(server, hub.clock.micros)] };
    const partners = dialLiar(hub, { hello: { features }, begin, states: [state] });
    await outcomeOf(hub.replica.pullFrom(Object.assign(partners, { partner: "repl://old" })));
  };

  /** Gives `hq` a database in which version 0.8 has stored a false origin. */
  const upgrade = async (cluster: Cluster): Promise<void> => {
    const { hq, liar, south } = cluster;
    await relay(hq, movedNow(cluster, "south"), ["origins-after=0"]);
    await hq.replica.close();
    const { storage } = hq.options;
    const store = await storage.openStore((await storage.open()) as string);
    await store.commit({ operations: [FORMAT.write(3), UNCHECKED_ORIGINS.write(undefined)] });
    await storage.close();
    await restart(hq);
    admit(hq, [liar, south], sharedRights);
    cluster.pass(1_000);
  };

  test("is erased when it arrives from a full node that checks no origins", async () => {
    const cluster = await openFaultySite();
    await relay(cluster.hq, movedNow(cluster, "south"));
    await cluster.hq2.replica.create({ area: "south", secret: SECRET }, { uuid });
    await pullOnce(cluster.hq2, cluster.hq);
    await expectSecretIn(cluster, "south");
  });

  test.each(["hq", "hq2"] as const)("is ignored after an upgrade, if the real entry is created on %s", async (name) => {
    const cluster = await openFaultySite();
    await upgrade(cluster);
    await cluster.south.replica.create({ area: "south", secret: SECRET }, { uuid });
    await pullOnce(cluster[name], cluster.south);
    await pullOnce(cluster.hq2, cluster.hq);
    await expectSecretIn(cluster, "south");
  });

  test("is ignored by a node that has copied the upgraded database", async () => {
    const cluster = await openFaultySite();
    await upgrade(cluster);
    const { hq, hq2, liar, south } = cluster;
    const added = await testNode("added", { history: true });
    onTestFinished(() => added.replica.close());
    added.clock.micros = hq.clock.micros;
    await refreshFrom(added, hq);
    await restart(added);
    admit(added, [liar, south], sharedRights);
    await hq2.replica.create({ area: "south", secret: SECRET }, { uuid });
    await pullOnce(added, hq2);
    expect(await conflictsAt(added)).toMatchObject([{ kind: "creation" }]);
  });
});
