// Entries are written, moved and deleted while lists of subscriptions and rights change, and devices sync. Each device
// must end with exactly the entries that a plain reading of its rights, its window and its list selects.
import type { Uuid } from "@concordat/replica";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Rights } from "../index.js";
import { KEEP_MS, TRACKER_KIND_NAMES, TRACKER_KINDS, type Tracker, trackerWorld } from "../testing/tracker-world.js";

const HOUR_MS = 3_600_000;
const AREAS = ["north", "south", "south", "west"];
const WRITES = ["issue", "comment", "reaction", "folder", "edit", "move", "reparent", "nest", "delete"] as const;

const action = fc.record({
  name: fc.constantFrom(...WRITES, "issue", "comment", "subscribe", "subscribe", "unsubscribe", "rights", "clock"),
  one: fc.nat(143),
  other: fc.nat(143),
});

const round = fc.record({
  actions: fc.array(action, { minLength: 4, maxLength: 12 }),
  restarts: fc.nat(5).map((number) => number === 0),
  hasSlowReads: fc.boolean(),
  pageBytes: fc.constantFrom(1, 1_000, 1_000_000),
});

type Action = typeof action extends fc.Arbitrary<infer T> ? T : never;

/** Two sessions of one user share the user's cache, although their rights and their lists differ. */
interface Session extends Rights<Tracker> {
  readonly list: Uuid[];
}

type World = Awaited<ReturnType<typeof trackerWorld>>;

interface Row {
  readonly uuid: Uuid;
  readonly kind: keyof Tracker;
  readonly attributes: { area?: string; activeAt?: Date; issue?: Uuid; comment?: Uuid; parent?: Uuid };
}

const rowsOf = async (db: Pick<ReturnType<World["server"]>, "kinds">): Promise<Row[]> => {
  const rows: Row[] = [];
  for (const kind of TRACKER_KIND_NAMES)
    for (const { attributes, uuid } of (await db.kinds[kind as "issue"].query()).entries)
      rows.push({ uuid, kind, attributes });
  return rows;
};

const rightsFor = (list: Uuid[], variant: number): Session => ({
  user: "ann",
  reads: variant % 3 ? ["north"] : ["south"],
  writes: [],
  kinds: TRACKER_KIND_NAMES,
  grants: [
    { reads: ["south"], kinds: TRACKER_KIND_NAMES.filter((kind) => variant % 4 || kind !== "comment"), onDemand: true },
    { reads: variant % 5 ? [] : ["west"], kinds: ["comment", "reaction", "folder"], onDemand: true },
  ],
  list,
});

const act = async ({ server, world }: World, sessions: Session[], { name, one, other }: Action): Promise<unknown> => {
  const { comment, folder, issue, reaction } = server().kinds;
  const rows = await rowsOf(server());
  const pick = (kind?: string, at = one) => {
    const among = rows.filter((row) => kind === undefined || row.kind === kind);
    return among[at % among.length]?.uuid;
  };
  const [someIssue, someComment, someFolder] = [pick("issue"), pick("comment"), pick("folder")];
  const [area, activeAt] = [AREAS[other % 4] as string, new Date(world.nowMs - one * HOUR_MS)];
  const { list } = sessions[other % 2] as Session;
  if (name === "clock") world.nowMs += (other - 40) * HOUR_MS;
  if (name === "rights") sessions[other % 2] = rightsFor(list, one);
  if (name === "subscribe") list.push(...[someIssue, someFolder, pick(undefined, other)].flatMap((uuid) => uuid ?? []));
  if (name === "unsubscribe") list.splice(one % (list.length + 1), 2);
  if (name === "issue") return issue.create({ area, activeAt });
  if (name === "folder") return folder.create(someFolder && other % 3 ? { parent: someFolder } : { area });
  if (name === "nest" && someFolder)
    // The node may reject a cycle.
    return folder.modify(someFolder, { parent: pick("folder", other) as Uuid }).catch(() => undefined);
  if (name === "reaction" && someComment) return reaction.create({ comment: someComment });
  if (someIssue === undefined) return undefined;
  if (name === "comment") return comment.create({ issue: someIssue, text: "x".repeat(10 * other) });
  if (name === "edit" && someComment && other % 2) return comment.modify(someComment, { text: `${other}` });
  if (name === "edit") return issue.modify(someIssue, { activeAt });
  if (name === "move") return issue.modify(someIssue, { area });
  if (name === "reparent" && someComment) return comment.modify(someComment, { issue: pick("issue", other) as Uuid });
  return name === "delete" && (someComment && other % 3 ? comment.delete(someComment) : issue.delete(someIssue));
};

const expectedFor = async ({ server, world }: World, session: Session): Promise<Row[]> => {
  const rows = await rowsOf(server());
  const parentOf = ({ attributes }: Row) =>
    rows.find(({ uuid }) => uuid === (attributes.issue ?? attributes.comment ?? attributes.parent));
  // A reaction does not declare the area that it inherits.
  const areaOf = (row: Row): string => row.attributes.area ?? areaOf(parentOf(row) as Row);
  const isIn = (row: Row, { kinds, reads }: Pick<Session, "kinds" | "reads">) =>
    reads.includes(areaOf(row)) && kinds.includes(row.kind);
  const fromMs = Math.floor(world.nowMs / HOUR_MS) * HOUR_MS - KEEP_MS;
  const isRecent = (row: Row): boolean =>
    row.kind === "folder" ||
    (row.kind === "issue" ? Number(row.attributes.activeAt) >= fromMs : isRecent(parentOf(row) as Row));
  const readable = rows.filter((row) => [session, ...(session.grants ?? [])].some((grant) => isIn(row, grant)));
  const subscribed = new Set(readable.filter(({ uuid }) => session.list.includes(uuid)));
  for (const parent of subscribed)
    for (const row of readable) if (parentOf(row) === parent && areaOf(row) === areaOf(parent)) subscribed.add(row);
  return rows.filter((row) => subscribed.has(row) || (isIn(row, session) && isRecent(row)));
};

test("each device holds exactly its window and the readable entries of its subscriptions", async () => {
  const property = fc.property(fc.array(round, { minLength: 10, maxLength: 10 }), async (rounds) => {
    const sessions = [rightsFor([], 1), rightsFor([], 20)];
    const tracker = await trackerWorld({
      rightsOf: ({ headers }) => sessions[Number(headers.get("x-session"))],
      subscriptionsOf: (rights) => (rights as Session).list,
    });
    try {
      const devices = [await tracker.openDevice("ann"), await tracker.openDevice("ann")];
      const sync = () => Promise.all(devices.map(({ db }) => db.sync()));
      for (const { actions, hasSlowReads, pageBytes, restarts } of rounds) {
        if (restarts) await tracker.node.restart(TRACKER_KINDS);
        tracker.node.hasSlowReads = hasSlowReads;
        for (const [at, { device }] of devices.entries()) {
          device.session = `${at}`;
          device.prepare = async (request) => ({ ...request, pageBytes });
        }
        const syncing: Promise<unknown>[] = [];
        for (const one of actions) {
          if (one.one % 3 === 0) syncing.push(sync());
          await act(tracker, sessions, one);
        }
        await Promise.all(syncing);
        await sync();
        for (const [at, { db }] of devices.entries())
          expect(await rowsOf(db as never)).toEqual(await expectedFor(tracker, sessions[at] as Session));
      }
      expect(tracker.world.logged).toEqual([]);
    } finally {
      await tracker.world.close();
    }
  });
  const numRuns = Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 10);
  await fc.assert(property, { numRuns, endOnFailure: true });
});
