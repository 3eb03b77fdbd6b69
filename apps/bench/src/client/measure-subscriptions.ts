import { setImmediate } from "node:timers/promises";
import type { SyncResponse } from "@concordat/client/protocol";
import { type Clock, defineKinds, type KindReplica, openReplica, systemClock, type Uuid } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { createSync, type SyncOptions } from "@concordat/sync";
import { median } from "../report/measurement.js";
import { sized } from "../sized.js";

const area = { type: "string", index: true } as const;

const kinds = defineKinds({
  issue: { area, body: { type: "string" }, activeAt: { type: "date", required: true, ordered: true } },
  comment: { area, issue: { reference: "issue", belongs: "cascade", required: true } },
  view: { area, issue: { reference: "issue" } },
  profile: { viewed: { merge: "set", type: "string", default: [] } },
});

type Db = KindReplica<typeof kinds>;
type SubscriptionsOf = SyncOptions<typeof kinds>["subscriptionsOf"];

const RECENT_ISSUES = sized(2_000, 200);
const SUBSCRIPTIONS = sized(200, 10);
const USERS = Array.from({ length: 20 }, (_, at) => `user-${at}`);
const ROUNDS = sized(31, 1);

/** These rounds are not counted, because the code is still being optimized. */
const WARM_UP_ROUNDS = sized(30, 1);

/**
 * Compares the server's CPU time for delivering one change to a waiting client, with and without subscriptions. The
 * variants take turns, so that a busy machine slows all of them alike. Returns a table.
 */
export const measureSubscriptions = async (): Promise<string> => {
  const db = await openReplica({ storage: memoryStorage(), kinds, area: "area" });
  try {
    const old = await fill(db);
    const profile = await db.kinds.profile.create({ viewed: old });
    const variants: [name: string, subscriptionsOf: SubscriptionsOf][] = [
      ["No `subscriptionsOf`", undefined],
      [`${SUBSCRIPTIONS} subscriptions, from a list in memory`, () => old],
      [
        `${SUBSCRIPTIONS} subscriptions, from a set in one entry`,
        async () => (await db.kinds.profile.get(profile))?.attributes.viewed ?? [],
      ],
      [
        `${SUBSCRIPTIONS} subscriptions, from an indexed query of as many entries`,
        async () =>
          (await db.kinds.view.query({ where: { area: "views" } })).entries.map((one) => one.attributes.issue),
      ],
    ];
    const teams: Team[] = [];
    for (const [, subscriptionsOf] of variants) teams.push(await openTeam(db, subscriptionsOf));
    const samples = teams.map((): number[] => []);
    for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round += 1)
      for (const [at, team] of teams.entries()) samples[at]?.push(await team.measureChange());
    const times = samples.map((all) => median(all.slice(WARM_UP_ROUNDS)));
    const rows = variants.map(([name], at) => {
      const [ms = 0, baseMs = 0] = [times[at], times[0]];
      return `| ${name} | ${ms.toFixed(2)} ms | ${(ms / baseMs).toFixed(1)} |\n`;
    });
    return `| One change for one waiting client | CPU time | Ratio |\n|---|---:|---:|\n${rows.join("")}`;
  } finally {
    await db.close();
  }
};

/** Creates the recent issues, and the old issues with one comment and one view each. Returns the old issues. */
const fill = async (db: Db): Promise<Uuid[]> => {
  const [body, old] = ["x".repeat(300), [] as Uuid[]];
  await db.transact(async ({ kinds: { comment, issue, view } }) => {
    for (let at = 0; at < RECENT_ISSUES; at += 1) await issue.create({ area: "team", body, activeAt: new Date() });
    while (old.length < SUBSCRIPTIONS) old.push(await issue.create({ area: "team", body, activeAt: new Date(0) }));
    for (const uuid of old) await comment.create({ issue: uuid });
    for (const uuid of old) await view.create({ area: "views", issue: uuid });
  });
  return old;
};

interface Team {
  /** Starts a long poll for each user, and changes an issue. Returns the CPU time per user, in milliseconds. */
  measureChange(): Promise<number>;
}

/** Creates a route, and lets all users download from it. The requests call the route directly, without HTTP. */
const openTeam = async (db: Db, subscriptionsOf: SubscriptionsOf): Promise<Team> => {
  let waiting = 0;
  const clock: Clock = {
    ...systemClock,
    sleep: (ms, signal, isBackground) => {
      waiting += isBackground ? 0 : 1;
      return systemClock.sleep(ms, signal, isBackground);
    },
  };
  const route = createSync(db, {
    clock,
    windows: { issue: { by: "activeAt", keepMs: 86_400_000 } },
    rightsOf: ({ url }) => ({
      user: url.split("?")[1] ?? "",
      reads: ["team"],
      writes: [],
      kinds: ["issue", "comment"],
    }),
    subscriptionsOf,
  });
  // The users have equal lists, and therefore equal tags.
  const tags = new Map<string, readonly string[]>();
  const syncAll = async (waitMs: number): Promise<SyncResponse[]> => {
    const responses = await Promise.all(
      USERS.map(async (user) => {
        const position = { version: 1, user, client: "c", last: 0, floor: 1 };
        const body = JSON.stringify({ ...position, writes: [], waitMs, tags: [...tags.values()] });
        const init = { method: "POST", headers: { "content-type": "application/json" }, body };
        const response = await route(new Request(`http://localhost/sync?${user}`, init));
        if (!response.ok) throw new Error(`The route answered with ${await response.text()}`);
        return response.json() as Promise<SyncResponse>;
      }),
    );
    for (const part of responses[0]?.parts ?? []) tags.set(part.kind, [part.area, part.kind, part.tag]);
    return responses;
  };
  const issue = (await db.kinds.issue.first({ where: { activeAt: { gt: new Date(0) } } }))?.uuid as Uuid;
  return {
    measureChange: async () => {
      await syncAll(0);
      waiting = 0;
      const before = process.cpuUsage();
      const polls = syncAll(25_000);
      while (waiting < USERS.length) await Promise.race([setImmediate(), polls]);
      await db.kinds.issue.modify(issue, { body: crypto.randomUUID() });
      const responses = await polls;
      const { system, user } = process.cpuUsage(before);
      if (responses.some(({ parts }) => parts.flatMap(({ entries }) => entries).length !== 1))
        throw new Error("A client has not received exactly the changed issue.");
      return (system + user) / 1_000 / USERS.length;
    },
  };
};
