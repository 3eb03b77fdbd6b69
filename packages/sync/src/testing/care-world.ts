import { defineKinds, type KindReplica } from "@concordat/replica";
import type { Grant, SyncOptions } from "../index.js";
import { type Board, Device, SyncWorld, type TestNode } from "./sync-world.js";

/** The schema of a home-care service. A patient may belong to another patient's household. */
export const CARE_KINDS = defineKinds({
  patient: {
    area: { type: "string", index: true, fixed: false },
    name: { type: "string" },
    team: { merge: "set", type: "string", index: true },
    formerTeam: { merge: "set", type: "string" },
    lead: { type: "string" },
    roles: { merge: "map", type: "string" },
    household: { reference: "patient", belongs: true },
  },
  visit: {
    patient: { reference: "patient", belongs: "cascade", required: true },
    day: { type: "string", format: "day", required: true, ordered: true },
    report: { type: "string" },
    nurse: { type: "string" },
    doses: { merge: "counter" },
    follows: { reference: "visit" },
  },
  photo: {
    visit: { reference: "visit", belongs: "cascade", required: true },
    caption: { type: "string" },
    image: { type: "file" },
  },
});

export type Care = typeof CARE_KINDS;

export const CARE = { reads: ["north"], writes: ["north"], kinds: ["patient", "visit", "photo"] } as const;

/** The day on which every world starts. */
export const TODAY = "2027-01-15";

/** The grants of a nurse. The second accepts her late work for former patients. */
export const nurseGrants = (user: string): Grant<Care>[] => [
  { ...CARE, where: { patient: { team: user } } },
  { ...CARE, where: { patient: { formerTeam: user } }, onDemand: true },
];

export const kindsOn = ({ db }: TestNode): KindReplica<Care>["kinds"] => (db as unknown as KindReplica<Care>).kinds;

/** Starts a node for the home-care service. The caller closes `world`. */
export const careWorld = async (sync: Partial<SyncOptions<Care>> = {}) => {
  const replica = { kinds: CARE_KINDS, area: "area" };
  const world = new SyncWorld({ replica, sync: sync as unknown as Partial<SyncOptions<Board>> });
  const node = await world.addNode();
  const grant = (user: string, grants: readonly Grant<Care>[]): void =>
    world.grant(user, [], { kinds: [], grants: grants as unknown as Grant<Board>[] });
  const openTablet = async (user: string, grants = nurseGrants(user), on = node) => {
    grant(user, grants);
    const device = new Device(world, user, on);
    const db = await device.openTab({ kinds: CARE_KINDS });
    await db.sync();
    return { db, device };
  };
  return { grant, node, openTablet, world };
};
