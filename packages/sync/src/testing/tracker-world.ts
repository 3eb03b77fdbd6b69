import { defineKinds, type KindReplica, type Uuid } from "@concordat/replica";
import type { Rights, SyncOptions } from "../index.js";
import { type Board, DAY_MS, Device, type Library, SyncWorld, type TestNode } from "./sync-world.js";

const area = { type: "string", index: true } as const;

/** Issues with comments, reactions to those comments, and folders that nest. */
export const TRACKER_KINDS = defineKinds({
  issue: {
    area,
    activeAt: { type: "date", required: true, ordered: true },
    title: { type: "string" },
    votes: { merge: "counter" },
    screenshot: { type: "file" },
  },
  comment: { area, issue: { reference: "issue", belongs: "cascade", required: true }, text: { type: "string" } },
  reaction: { comment: { reference: "comment", belongs: "cascade", required: true } },
  folder: { area, parent: { reference: "folder", belongs: true } },
  view: { area, issue: { reference: "issue" } },
});

export type Tracker = typeof TRACKER_KINDS;

export const TRACKER_KIND_NAMES = Object.keys(TRACKER_KINDS) as (keyof Tracker)[];

export const KEEP_MS = 3 * DAY_MS;

/** A date outside the window. */
// biome-ignore lint/style/noRestrictedGlobals: this is a fixed time, and does not read the clock.
export const LONG_AGO = new Date(0);

/**
 * Starts a node whose route sends the recent issues, and the entries in each user's list. The caller closes `world`.
 */
export const trackerWorld = async (options: Partial<SyncOptions<Tracker>> = {}) => {
  const lists = new Map<string, readonly string[]>();
  const sync: Partial<SyncOptions<Tracker>> = {
    windows: { issue: { by: "activeAt", keepMs: KEEP_MS } },
    subscriptionsOf: ({ user }) => lists.get(user) ?? [],
    ...options,
  };
  const world = new SyncWorld({
    replica: { kinds: TRACKER_KINDS, area: "area" },
    sync: sync as Partial<SyncOptions<Board>>,
  });
  const node = await world.addNode();
  const server = (of: TestNode = node) => of.db as unknown as KindReplica<Tracker>;
  /** By default, a user receives the area "north" whole, and the area "south" on demand. */
  const grant = (user: string, more: Partial<Rights<Tracker>> = {}): void => {
    const kinds = TRACKER_KIND_NAMES;
    const grants = [{ reads: ["south"], writes: ["south"], kinds, onDemand: true }];
    world.grant(user, ["north"], { kinds, grants, ...more } as unknown as Partial<Rights<Board>>);
  };
  const openDevice = async (user: string, library?: Library) => {
    if (!world.rights.has(user)) grant(user);
    const device = new Device(world, user);
    const db = await device.openTab({ kinds: TRACKER_KINDS }, library);
    /** Returns the sorted UUIDs of all entries on the device. */
    const held = async (): Promise<Uuid[]> => {
      const pages = await Promise.all(TRACKER_KIND_NAMES.map((kind) => db.kinds[kind as "issue"].query()));
      return pages.flatMap(({ entries }) => entries.map(({ uuid }) => uuid)).sort();
    };
    return { db, device, held };
  };
  /** Creates an old issue with comments. Returns their UUIDs, starting with the issue's. */
  const createIssue = async (inArea: string, commentCount = 1): Promise<[Uuid, ...Uuid[]]> => {
    const issue = await server().kinds.issue.create({ area: inArea, activeAt: LONG_AGO });
    const comments: Uuid[] = [];
    await server().transact(async ({ kinds }) => {
      while (comments.length < commentCount) comments.push(await kinds.comment.create({ issue }));
    });
    return [issue, ...comments];
  };
  return { createIssue, grant, lists, node, openDevice, server, world };
};
