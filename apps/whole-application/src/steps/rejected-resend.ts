// The incident in which a restored node rejects a sale, although the node's partner has the original.
import { describeWrites, NO_CHANGES, type Write } from "../model/write.js";
import { Chance } from "../world/chance.js";
import { changesOf } from "../world/conversions.js";
import type { Party } from "../world/party.js";
import { RESEND_MS, type RunContext } from "../world/run-context.js";
import type { Tablet } from "../world/tablet.js";
import { HOUR_MS } from "../world/test-clock.js";
import type { Backup, TestNode } from "../world/test-node.js";
import type { World } from "../world/world.js";
import { guardCopies } from "./disaster-steps.js";
import { syncWithFaults } from "./network-steps.js";
import { observeRelayedMoves } from "./operator-steps.js";
import { avoidReturningElements, OUTAGE_MS_MAX, resendDoubtedSales, saveLastCopies } from "./promise-limits.js";
import { meet, mergeSplitEntries, settle } from "./settle.js";
import { syncTablet } from "./sync-tablet.js";
import { answerRejection, expectEffect } from "./write-steps.js";

/** The fraction of the steps that the incident follows. */
const INCIDENT_SHARE = 0.02;

/** A held resend is decided after an hour, so a tablet needs at most this many syncs. */
const SYNCS_MAX = 4;

/** What one incident works with. `other` is an order that the rejected sale may need. */
interface Scene {
  readonly run: RunContext;
  readonly tablet: Tablet;
  readonly area: string;
  readonly other: string;
  /** The note of the sale's second write. */
  readonly note: string;
}

interface Cause {
  /** Returns the write for which the sale will be rejected. The default creates a customer. */
  readonly write?: (scene: Scene) => Write;
  /** Brings the rejection about, once the spare has started. Returns a function that ends a passing cause. */
  readonly begin?: (scene: Scene) => Promise<unknown> | (() => void);
  /** Whether the other order is created only after the backup. */
  readonly lacksOther?: boolean;
}

const create = (kind: Write["kind"], fields: Write["fields"]): Write => ({
  ...NO_CHANGES,
  op: "create",
  kind,
  uuid: "",
  fields,
});

const modifyOrder = (uuid: string, change: Partial<Write>): Write => ({
  ...NO_CHANGES,
  op: "modify",
  kind: "order",
  uuid,
  ...change,
});

/** The customer's number is one that no random write uses. */
const newCustomer = ({ area, note, run }: Scene): Write => create("customer", { area, note, number: 100 + run.step });

const editOther = ({ note, other }: Scene): Write => modifyOrder(other, { fields: { note } });

const object =
  (code: NonNullable<TestNode["objection"]>["code"]): NonNullable<Cause["begin"]> =>
  ({ note, tablet: { server } }) => {
    server.objection = { code, note };
    return () => {
      server.objection = undefined;
    };
  };

const CAUSES: Readonly<Record<string, Cause>> = {
  "a new rule": { begin: object("not_allowed") },
  "a stricter validator": { begin: object("entry_invalid") },
  "a withdrawn right": {
    begin: ({ tablet }) => {
      const { rights } = tablet;
      tablet.rights = { ...rights, kinds: rights.kinds.filter((kind) => kind !== "customer") };
      return () => {
        Object.assign(tablet, { rights, isUpToDate: false });
        tablet.server.endLongPolls();
      };
    },
  },
  "a taken number": {
    begin: (scene) =>
      commitAll(scene.run, scene.tablet.server, [newCustomer({ ...scene, note: scene.run.nextMarker() })]),
  },
  "a deleted entry": {
    write: editOther,
    begin: ({ other, run, tablet }) => commitAll(run, tablet.server, [modifyOrder(other, { op: "delete" })]),
  },
  "an absent entry": { write: editOther, lacksOther: true },
  "an absent target": { write: ({ note, other }) => create("line", { order: other, note }), lacksOther: true },
  "a proxy's size limit": {
    begin: ({ note, tablet: { network } }) => {
      network.refusedMarker = note;
      return () => {
        network.refusedMarker = undefined;
      };
    },
  },
  "an expired sale": {},
};

/** Sometimes lets a restored node reject a sale. The tablet then sells again, and its user may answer the rejection. */
export const maybeRejectResend = async (world: World): Promise<void> => {
  const { run, tablets } = world;
  // The incident has its own random numbers, so that the steps without it stay the same.
  const chance = new Chance(`${run.plan.seed} ${run.step} rejected resend`);
  if (!chance.is(INCIDENT_SHARE * run.plan.intensity.rejectedResend)) return;
  const tablet = chance.pick(tablets);
  const node = tablet.server;
  const partner = world.partnerOf(node);
  if (partner === undefined) return;
  const [name, cause] = chance.pick(Object.entries(CAUSES));
  const delayMs = name === "an expired sale" ? RESEND_MS + 2 * HOUR_MS : HOUR_MS;
  if (run.nowMs + delayMs + SYNCS_MAX * HOUR_MS - world.settledAtMs > OUTAGE_MS_MAX) await settle(world);
  run.log(() => `a sale of ${tablet.name} will be rejected because of ${name}`);

  const area = chance.pick(tablet.rights.writes);
  const open = async (): Promise<string> => {
    const placedAt = (Math.floor(run.nowMs / HOUR_MS) + 0.5) * HOUR_MS;
    return (await commitAll(run, node, [create("order", { area, placedAt })]))[0]?.uuid ?? "";
  };
  const order = await open();
  const early = cause.lacksOther ? undefined : await open();
  const backup = await node.backUp();
  const scene = { run, tablet, area, other: early ?? (await open()), note: run.nextMarker() };
  const sell = async (...others: Write[]): Promise<readonly Write[]> => {
    const rows = await tablet.rows();
    // The tablet may receive its orders only on demand.
    if (!rows.some(({ uuid }) => uuid === order)) return [];
    const counted = modifyOrder(order, { addedTags: [run.nextMarker()], increment: run.ledger.nextIncrement(order) });
    return commitAll(run, tablet, [counted, ...others]);
  };
  await syncTablet(run, tablet);
  if (!tablet.isUpToDate) return;
  const sale = await sell((cause.write ?? newCustomer)(scene));
  if (sale.length === 0) return;
  if (chance.is(0.4)) await sell();
  await syncTablet(run, tablet, chance.is(0.25) && !tablet.autoSync ? ["lose-response"] : []);
  if (!(await saveLastCopies(node, partner))) return;

  await restoreOnSpare(world, node, backup, delayMs);
  const end = await cause.begin?.(scene);
  if (tablet.network.refusedMarker) tablet.expectRejection("entry_too_large", sale);
  await resend(world, tablet);
  if (typeof end === "function") end();
  const findItem = () => tablet.db.status().rejected.find(({ writes }) => writes.some(({ uuid }) => uuid === order));
  if (findItem()?.mayHaveBeenApplied) run.events.add(`sales that are rejected because of ${name}`);

  for (const action of chance.shuffle(["sell", "sell", "answer", "meet"]).slice(0, 3)) {
    const item = findItem();
    if (action === "sell") await sell();
    else if (action === "answer" && item) await answerRejection(run, tablet, item);
    else if (action === "meet") await meet(world);
    await avoidReturningElements(world);
    await syncWithFaults(run, tablet);
  }
};

/** Replaces a node with a spare that starts from the backup, and that does not reach its partner. */
const restoreOnSpare = async (world: World, node: TestNode, backup: Backup, delayMs: number): Promise<void> => {
  const { run } = world;
  await resendDoubtedSales(world);
  await saveLastCopies(node, world.partnerOf(node) as TestNode);
  await node.close();
  world.passTime(delayMs);
  const spare = world.createSpare(node);
  await spare.open();
  world.replace(node, spare);
  await spare.restore(backup);
  run.log(() => `${node.name} is replaced from its backup, without reaching a hub`);
  guardCopies(world, spare);
  for (const site of world.sites) if (site.hub === spare) await observeRelayedMoves(run, site, spare);
  await mergeSplitEntries(world);
};

/** Syncs a tablet until its resends have been decided. */
const resend = async (world: World, tablet: Tablet): Promise<void> => {
  for (let count = 0; count < SYNCS_MAX && !tablet.isUpToDate; count += 1) {
    world.run.log(() => `${tablet.name} syncs with ${tablet.server.name}`);
    await syncTablet(world.run, tablet);
    if (tablet.network.isHeldBack) world.passTime(HOUR_MS);
  }
};

/** Makes writes in one transaction, checks their effect, and returns them with the UUIDs of the new entries. */
const commitAll = async (run: RunContext, party: Party, planned: readonly Write[]): Promise<readonly Write[]> => {
  const before = await party.rows();
  const writes: Write[] = [];
  await party.transact(async (kinds) => {
    for (const write of planned) {
      const [calls, changes] = [kinds[write.kind], changesOf(write, party.schemaVersion)];
      if (write.op === "modify") await calls.modify(write.uuid, changes);
      if (write.op === "delete") await calls.delete(write.uuid);
      writes.push(write.op === "create" ? { ...write, uuid: await calls.create(changes) } : write);
    }
  });
  run.log(() => `${party.name}: ${describeWrites(writes)}`);
  await expectEffect(run, party, before, writes, "a write has the wrong effect");
  return writes;
};
