import { type AttributeState, type ChangeId, deletedEntry, type EntryState, writtenRegister } from "@concordat/crdt";
import { encodeValue } from "@concordat/protocol";
import { isWriterOf } from "@concordat/replica";
import { storedRecords } from "../../disk/stored-states.js";
import { areaOfSite } from "../../model/site-rights.js";
import type { SimulatedNode } from "../../node/simulated-node.js";
import type { SeededRandom } from "../../seeded-random.js";
import { members } from "../members.js";
import { SETTINGS } from "../settings.js";
import type { World } from "../world.js";
import type { FaultySite } from "./faulty-site.js";
import { readTill, sell, type Till } from "./tills.js";

/** The setting of one forgery: the running hub that receives it, and the till that it is about. */
export interface Scene {
  readonly world: World;
  readonly random: SeededRandom;
  readonly faulty: FaultySite;
  readonly hub: SimulatedNode;
  readonly till: Till;
}

/** Sends false data. Returns `false` if the current state does not allow this forgery. */
export type Forgery = (scene: Scene) => Promise<unknown>;

const register = (changeId: ChangeId, value?: string): AttributeState => ({
  register: writtenRegister(undefined, changeId, value === undefined ? undefined : encodeValue(value)),
});

const delta = (
  { createdAt, uuid }: Pick<Till, "createdAt" | "uuid">,
  attributes: Record<string, AttributeState>,
): EntryState => ({
  kind: "live",
  uuid,
  createdAt,
  conflictOf: undefined,
  attributes: new Map(Object.entries(attributes)),
});

/** Returns a false value, a removal, a counter total or a deletion with the given change ID. */
const damage = ({ random, till }: Scene, id: ChangeId): EntryState => {
  const totals = new Map([[id.server, { ts: id.ts, increments: 1_000, decrements: 0 }]]);
  return random.pick([
    delta(till, { note: register(id, "forged") }),
    delta(till, { note: register(id) }),
    delta(till, { hits: { counter: { totals } } }),
    deletedEntry(delta(till, {}), id),
  ]);
};

const ownChange = ({ faulty, hub, till }: Scene): ChangeId => ({
  server: faulty.newWriter(),
  ts: Math.max(hub.clock.wallMicros(), till.createdAt.ts + 1),
});

/** Returns whether the status of `hub` shows `author` as a partner that can deliver the change itself. */
const canDeliver = ({ hub }: Scene, author: SimulatedNode, { server }: ChangeId): boolean => {
  const link = hub.replica?.status().partners.find(({ origin }) => origin === author.origin);
  if (link?.peer === undefined || !isWriterOf(link.peer.serverUuid, server)) return false;
  return link.site !== undefined || link.state === "in-sync" || link.state === "catching-up";
};

/** Lets an honest node sell, and then sends other data under the ID of that sale or under a later ID. */
const impersonate = async (scene: Scene, isDetectable: boolean): Promise<boolean> => {
  const { faulty, hub, random, till, world } = scene;
  const authors = [...members(world).filter((other) => other !== hub), ...(till.site ? [till.site] : [])];
  if (authors.length === 0) return false;
  const author = random.pick(authors);
  const real = await sell(world, author, till);
  if (real === undefined) return false;
  const mustWait = (): boolean => till.site === undefined || canDeliver(scene, author, real);
  if (mustWait() !== isDetectable) return false;
  await faulty.send(hub, { states: [damage(scene, { ...real, ts: real.ts + random.pick([0, 0, 1, 2_000_000]) })] });
  // The author's link may have failed while the stream was on its way.
  if (!mustWait()) world.exempt("forgery-undetectable", till.uuid);
  return true;
};

/** The forgeries that must have no effect on the data. */
export const DETECTABLE: Readonly<Record<string, Forgery>> = {
  "forged-forbidden-write": async (scene) => scene.till.site === undefined && impersonate(scene, true),
  "forged-author": async (scene) => scene.till.site !== undefined && impersonate(scene, true),
  "forged-covered-change": async (scene) => {
    const { faulty, hub } = scene;
    const id = ownChange(scene);
    return (await faulty.send(hub, { claims: [id] })) && faulty.send(hub, { states: [damage(scene, id)] });
  },
  "forged-writers": async (scene) => {
    const length = scene.random.pick([2, SETTINGS.siteWriterQuota + 1]);
    await scene.faulty.send(scene.hub, { claims: Array.from({ length }, () => ownChange(scene)) });
  },
  "forged-record": async ({ faulty, hub, till, world }) => {
    const record = storedRecords(hub.disk).at(-1)?.state;
    if (record === undefined || till.site === undefined) return false;
    const createdAt = { server: faulty.newWriter(), ts: record.createdAt.ts - 1 };
    const state = delta({ uuid: record.uuid, createdAt }, { area: register(createdAt, areaOfSite(till.site.index)) });
    await faulty.send(hub, { states: [state], claims: [createdAt] });
    if (hub.replica && (await world.until(hub.replica.get(record.uuid), "reading the UUID of a record")))
      world.fail("history", `The faulty site displaced the record ${record.uuid} on node ${hub.index}.`);
    return true;
  },
};

/** Sends a forged write to a till, and checks that the till keeps its kind and its area. */
const forgeFixed = async (scene: Scene, attribute: string, value: string): Promise<boolean> => {
  const { faulty, hub, till, world } = scene;
  const before = await readTill(world, hub, till);
  if (before === undefined || before.attributes[attribute] === value) return false;
  const id = ownChange(scene);
  await faulty.send(hub, { states: [delta(till, { [attribute]: register(id, value) })], claims: [id] });
  if (hub.replica && (await readTill(world, hub, till))?.attributes[attribute] !== before.attributes[attribute])
    world.fail("content", `The faulty site changed the ${attribute} of ${till.uuid} on node ${hub.index}.`);
  return true;
};

/** The forgeries that must have no effect if areas are fixed. The site may write to both areas of each move. */
export const DETECTABLE_IF_FIXED: Readonly<Record<string, Forgery>> = {
  ...DETECTABLE,
  "forged-move": (scene) => forgeFixed(scene, "area", areaOfSite(scene.random.pick(scene.world.plan.sites ?? []))),
  "forged-kind": (scene) => forgeFixed(scene, "kind", "stock"),
};

/** Sends each hub a stream that covers the change `id`. */
const sendToAll = async (
  { faulty, world }: Scene,
  id: ChangeId,
  statesFor: (hub: SimulatedNode) => EntryState[],
): Promise<void> => {
  for (const hub of members(world)) if (hub.replica) await faulty.send(hub, { states: statesFor(hub), claims: [id] });
};

/**
 * The forgeries that a hub cannot distinguish from honest streams. See "A stolen site" in docs/security.md.
 */
export const UNDETECTABLE: Readonly<Record<string, Forgery>> = {
  "forged-absent-author": (scene) => impersonate(scene, false),
  "forged-two-values": (scene) => {
    const id = ownChange(scene);
    return sendToAll(scene, id, ({ origin }) => [delta(scene.till, { note: register(id, origin) })]);
  },
  "forged-for-one-hub": (scene) => {
    const id = ownChange(scene);
    return sendToAll(scene, id, (hub) => (hub === scene.hub ? [damage(scene, id)] : []));
  },
  "forged-unrecorded-write": (scene) => {
    const id = ownChange(scene);
    return scene.faulty.send(scene.hub, { states: [damage(scene, id)], claims: [id] });
  },
  "forged-old-deletion": ({ faulty, hub, till }) => {
    const id = { server: faulty.newWriter(), ts: till.createdAt.ts + 1 };
    return faulty.send(hub, { states: [deletedEntry(delta(till, {}), id)], claims: [id] });
  },
};
