// Each test lets entries age on a manual clock, and checks what the retention job deletes, archives or holds.

import { memoryStorage } from "@concordat/storage";
import { describe, expect, it, onTestFinished } from "vitest";
import { z } from "zod";
import { outcomeOf } from "../api/failed-outcome.js";
import {
  type ArchiveMarker,
  type ArchiveRow,
  connect,
  defineKinds,
  domainRules,
  openReplica,
  type ReplicaOptions,
  type RetentionRule,
  setRetention,
} from "../index.js";
import { inPieces } from "../testing/backups.js";
import { manualClock } from "../testing/manual-clock.js";

const MINUTE = 60_000;
const DAY = 86_400_000;

const kinds = defineKinds({
  order: {
    at: { type: "date", ordered: true },
    day: { type: "string", format: "day", ordered: true, default: "2000-01-01" },
    note: { type: "string" },
  },
  line: { order: { reference: "order", belongs: "cascade" }, at: { type: "date", ordered: true } },
  refund: { order: { reference: "order" } },
});

const start = async (given: Partial<RetentionRule> = {}, more: Pick<ReplicaOptions, "history"> = {}) => {
  const clock = manualClock();
  const rows: ArchiveRow[] = [];
  const archive = async (batch: readonly ArchiveRow[]) => rows.push(...batch);
  const rule = { by: "at", keepMs: 10 * DAY, archive, ...given };
  const options = { storage: memoryStorage(), kinds, clock, retention: { order: rule }, ...more };
  const node = {
    db: await openReplica(options),
    clock,
    rows,
    rule,
    sell: (ageDays = 0) => node.db.kinds.order.create({ at: new Date(clock.micros / 1_000 - ageDays * DAY) }),
    /** Lets time pass, waits for the scheduled pass, and returns the rule's report. */
    after: async (ms: number) => {
      await node.db.retention();
      clock.advance(ms);
      await expect.poll(() => clock.sleepsMs, { interval: 1, timeout: 30_000 }).toContain(MINUTE);
      return (await node.db.retention())[0];
    },
    restart: async (downMs: number) => {
      await node.db.close();
      clock.micros += downMs * 1_000;
      node.db = await openReplica(options);
    },
    orders: () => node.db.kinds.order.count(),
  };
  onTestFinished(() => node.db.close());
  clock.advance(1);
  return node;
};

describe("a pass", () => {
  it("archives and deletes the due entries with their children", async () => {
    const { after, db, orders, rows, sell } = await start({ where: { note: { ne: "open" } } });
    const [order, open] = [await sell(), await sell()];
    await db.modify(order, { note: "paid", extra: 2n ** 63n }, { transform: "none" });
    await db.modify(open, { note: "open" });
    const line = await db.kinds.line.create({ order });
    await sell(-5);
    await db.kinds.order.create({});
    expect(await after(11 * DAY)).toMatchObject({ state: "active", lastPass: { deleted: 1 } });
    expect(rows).toMatchObject([
      { uuid: order, attributes: { note: "paid" }, rest: { extra: 2n ** 63n } },
      { uuid: line, kind: "line", date: rows[0]?.date },
    ]);
    expect([await orders(), await db.kinds.line.count()]).toEqual([3, 0]);
  });

  it("stops without deleting once the schema gives its filter's attribute another type", async () => {
    const condition = { kind: "compare", name: "hold", operator: "eq", operand: "true" };
    const retention = { order: { by: "at", keepMs: DAY, condition: { kind: "not", part: condition } } } as never;
    const db = await openReplica({ storage: memoryStorage(), rules: "domain", retention });
    onTestFinished(() => db.close());
    await domainRules(db).state({ kind: "order", attribute: "at", rules: { type: "date", ordered: true } });
    await domainRules(db).state({ kind: "order", attribute: "hold", rules: { type: "boolean" } });
    await db.create({ kind: "order", at: "2001-01-01", hold: true });
    await expect(db.runRetention({ includeRecent: true })).rejects.toThrow('"hold"');
    expect([await db.count(), db.status().retention]).toMatchObject([1, [{ state: "failed" }]]);
  });

  it.each([
    ["hold", { index: true }, { hold: true }],
    ["terms.hold", { type: "json" }, { terms: { hold: true } }],
  ])(
    "stops without deleting if its filter compares %s with another type than the stored one",
    async (name, rules, held) => {
      const condition = { kind: "not", part: { kind: "compare", name, operator: "eq", operand: "true" } };
      const retention = { order: { by: "at", keepMs: DAY, condition } } as never;
      const db = await openReplica({ storage: memoryStorage(), rules: "domain", retention });
      onTestFinished(() => db.close());
      await domainRules(db).state({ kind: "order", attribute: "at", rules: { type: "date", ordered: true } });
      await domainRules(db).state({ kind: "order", attribute: Object.keys(held)[0] as string, rules: rules as never });
      await db.create({ kind: "order", at: "2001-01-01", ...held });
      await expect(db.runRetention({ includeRecent: true })).rejects.toThrow(`"${name}"`);
      expect([await db.count(), db.status().retention]).toMatchObject([1, [{ state: "failed" }]]);
    },
  );

  it("keeps the creation time of a restored entry, but counts its age from the restore", async () => {
    const { after, db, orders, sell } = await start({}, { history: true });
    const order = await sell();
    const { createdAt } = (await db.get(order)) ?? {};
    const { transactionId = order } = await db.transact((tx) => tx.delete(order));
    await after(5 * DAY);
    const { ts } = createdAt ?? { ts: 0 };
    await db.revert({ transactions: [transactionId] });
    for (const entry of [await db.get(order), await db.kinds.order.get(order), ...(await db.list()).entries])
      expect([entry?.createdAt, (entry?.restoredAt?.ts ?? 0) > ts]).toEqual([createdAt, true]);
    await after(6 * DAY);
    expect(await orders()).toBe(1);
  });

  it("counts from the end of a day, and ignores defaults", async () => {
    const { after, db, rows } = await start({ by: "day" });
    const ended = await db.kinds.order.create({ day: "2023-11-14" });
    await db.kinds.order.create({ day: "2023-11-15" });
    await db.kinds.order.create({});
    await after(11 * DAY);
    expect(rows.map(({ uuid }) => uuid)).toEqual([ended]);
  });

  it.for([
    ["counts from a date that a validator has computed for the new entry", "2023-11-14", 0],
    ["ignores a stored default that is much older than its entry", "2000-01-01", 1],
  ] as const)("%s", async ([, day, remaining]) => {
    const clock = manualClock();
    const validate = z.string().default(() => day);
    const session = { day: { type: "string", format: "day", ordered: true, validate } } as const;
    const retention = { session: { by: "day", keepMs: DAY } } as const;
    const db = await openReplica({ storage: memoryStorage(), kinds: defineKinds({ session }), clock, retention });
    onTestFinished(() => db.close());
    await db.kinds.session.create({});
    clock.advance(3 * DAY);
    await db.runRetention({ includeRecent: true });
    expect(await db.kinds.session.count()).toBe(remaining);
  });

  it("keeps entries for seven days by default", async () => {
    const { after, orders, sell } = await start({ keepMs: undefined, archive: undefined });
    await sell();
    await after(6.9 * DAY);
    expect(await orders()).toBe(1);
    await after(0.2 * DAY);
    expect(await orders()).toBe(0);
  });

  it("keeps a family that changes while it is being archived", async () => {
    let change = async (): Promise<unknown> => undefined;
    const { after, db, orders, sell } = await start({ archive: () => change() });
    const [edited, extended, refunded] = [await sell(), await sell(), await sell(), await sell()];
    change = async () => {
      await db.modify(edited, { note: "late" });
      await db.kinds.line.create({ order: extended });
      await db.kinds.refund.create({ order: refunded });
    };
    await after(11 * DAY);
    expect(await orders()).toBe(3);
  });

  it("deletes nothing while the archive fails, and retries", async () => {
    let isFull = true;
    const { after, orders, sell } = await start({ archive: async () => isFull && Promise.reject(new Error("full")) });
    await sell();
    expect([await after(11 * DAY), await orders()]).toMatchObject([{ state: "failed", message: "full" }, 1]);
    isFull = false;
    expect([await after(MINUTE), await orders()]).toMatchObject([{ state: "active" }, 0]);
  });

  it("leaves other records in a small history", async () => {
    const { after, db, orders, sell } = await start();
    await Promise.all(Array.from({ length: 400 }, () => sell()));
    await after(9 * DAY);
    await db.setHistory({ enabled: true, bytesMax: 8_000 });
    await db.transact((transaction) => transaction.create({ price: 0 }), { by: "mistake" });
    expect(await after(2 * DAY)).toMatchObject({ state: "behind" });
    const left = await orders();
    await after(DAY);
    expect(await orders()).toBeLessThan(left);
    await outcomeOf(db.purge());
    expect((await db.history({ by: "app mistake" })).transactions).toHaveLength(1);
  });
});

describe("holds", () => {
  it("holds an entry that another entry refers to", async () => {
    const { after, db, sell } = await start();
    await db.kinds.refund.create({ order: await sell() });
    expect(await after(11 * DAY)).toMatchObject({ due: 0, held: { referenced: 1 } });
  });

  it("holds an entry with an open conflict", async () => {
    const { after, clock, db, sell } = await start();
    const other = await openReplica({ storage: memoryStorage(), kinds, clock });
    const order = await sell();
    const link = connect(db, other);
    await other.waitFor(db.token());
    await Promise.all([db.modify(order, { note: "a" }), other.modify(order, { note: "b" })]);
    const conflicts = async () => {
      clock.advance(100);
      return (await db.conflicts()).conflicts;
    };
    await expect.poll(conflicts, { interval: 1, timeout: 30_000 }).toHaveLength(1);
    link.disconnect();
    await other.close();
    await db.runRetention({ forget: ["repl://right"] });
    expect(await after(11 * DAY)).toMatchObject({ due: 0, held: { conflict: 1 } });
  });

  it("holds imported and reverted entries until they are released", async () => {
    const { after, db, orders, rows, sell } = await start({}, { history: true });
    await db.kinds.line.create({ order: await sell(7_000) });
    expect(await after(DAY)).toMatchObject({ held: { recent: 1 } });
    expect(await db.retention({ includeRecent: true })).toMatchObject([{ due: 1, children: 1 }]);
    await db.runRetention({ includeRecent: true });
    expect(await orders()).toBe(0);
    expect(await db.revert({ by: "retention" })).toMatchObject({ returned: 2 });
    expect(await after(DAY)).toMatchObject({ held: { recent: 1 } });
    await after(10 * DAY);
    expect([await orders(), rows.length, new Set(rows.map(({ uuid }) => uuid)).size]).toEqual([0, 4, 2]);
  });
});

describe("confirmation", () => {
  it("waits while the clock is wrong, even after a restart", async () => {
    const { after, clock, orders, restart, sell } = await start();
    await sell();
    await after(DAY);
    clock.micros += 3_650 * DAY * 1_000;
    expect(await after(DAY)).toMatchObject({ state: "waiting" });
    await restart(0);
    expect(await after(DAY)).toMatchObject({ state: "waiting" });
    clock.micros -= 3_650 * DAY * 1_000;
    expect([await after(DAY), await orders()]).toMatchObject([{ state: "active" }, 1]);
  });

  it("follows a small jump of the clock only gradually", async () => {
    const { after, clock, orders, sell } = await start({ archive: undefined });
    await sell();
    await after(9.5 * DAY);
    clock.micros += 0.9 * DAY * 1_000;
    expect([await after(MINUTE), await orders()]).toMatchObject([{ state: "active" }, 1]);
  });

  it("does not extend to another cluster's entries that arrive during a pass", async () => {
    const other = await start();
    await other.sell();
    const pieces: Uint8Array[] = [];
    for await (const piece of other.db.backup()) pieces.push(piece.slice());
    const archive = async () =>
      pieces.length > 0 && db.restore({ backup: inPieces(Buffer.concat(pieces.splice(0))), discardLocalChanges: true });
    const { after, db, orders, sell } = await start({ archive });
    await Promise.all(Array.from({ length: 40 }, () => sell(1)));
    // A small history makes the batches small, so the pass continues after the restore.
    await db.setHistory({ enabled: true, bytesMax: 8_000 });
    await after(11 * DAY);
    expect([await after(MINUTE), await orders()]).toMatchObject([{ state: "waiting" }, 1]);
  });

  it("continues after a short stop, and waits after a long stop", async () => {
    const node = await start();
    await node.sell();
    await node.restart(DAY / 2);
    expect(await node.after(MINUTE)).toMatchObject({ state: "active" });
    await node.restart(11 * DAY);
    expect(await node.after(MINUTE)).toMatchObject({ state: "waiting", due: 1 });
    expect(await node.db.runRetention()).toMatchObject([{ state: "active", lastPass: { deleted: 1 } }]);
  });

  it("waits for a stricter rule, but not for a looser one", async () => {
    const { after, db, orders, rule, sell } = await start();
    await sell();
    await after(5 * DAY);
    setRetention(db, { order: { ...rule, keepMs: DAY } });
    expect(await after(DAY)).toMatchObject({ state: "waiting", due: 1 });
    const refund = await db.kinds.refund.create({ order: await sell() });
    await db.runRetention();
    await after(5 * DAY);
    await db.delete(refund);
    setRetention(db, { order: { ...rule, keepMs: 2 * DAY } });
    expect([await after(MINUTE), await orders()]).toMatchObject([{ state: "active" }, 0]);
  });
});

describe("an archive's marker", () => {
  const markedArchive = () => {
    let owner: string | undefined;
    const write = async (node: string): Promise<void> => {
      owner = node;
    };
    const marker: ArchiveMarker = { location: "archive", node: undefined, read: async () => owner, write };
    return Object.assign(async () => undefined, { marker });
  };

  it("lets only one node archive, until another node adopts the archive", async () => {
    const archive = markedArchive();
    const first = await start({ archive });
    await first.after(DAY);
    const second = await start({ archive });
    await Promise.all([first.sell(), second.sell()]);
    expect(await second.after(11 * DAY)).toMatchObject({ state: "failed", due: 1 });
    await expect(second.db.runRetention()).rejects.toMatchObject({ code: "retention_failed" });
    await second.db.runRetention({ takeOver: true });
    expect([await first.after(11 * DAY), await second.orders()]).toMatchObject([{ state: "failed", due: 1 }, 0]);
  });

  it("is reported as missing by a rule that waits, because the directory may be an empty mount point", async () => {
    const { after, db, rule, sell } = await start();
    await sell();
    await after(5 * DAY);
    setRetention(db, { order: { ...rule, keepMs: DAY, archive: markedArchive() } });
    expect(await after(DAY)).toMatchObject({ state: "waiting", message: expect.stringContaining("mounted") });
  });

  it("stays with its node after a restore and a refresh, and is not copied by a backup", async () => {
    const archive = markedArchive();
    const node = await start({ archive });
    await node.sell();
    await node.after(DAY);
    const pieces: Uint8Array[] = [];
    for await (const piece of node.db.backup()) pieces.push(piece.slice());
    const other = await start({ archive });
    for (const { db, restart } of [node, other]) {
      await db.restore({ backup: inPieces(Buffer.concat(pieces)), discardLocalChanges: true });
      await restart(0);
    }
    expect(await other.after(DAY)).toMatchObject({ state: "failed" });
    const link = connect(node.db, other.db);
    expect(await node.db.refresh({ discardLocalChanges: true })).toMatchObject({ kind: "refreshed" });
    link.disconnect();
    await node.restart(0);
    await node.db.runRetention({ forget: ["repl://right"] });
    expect(await node.after(10 * DAY)).toMatchObject({ state: "active", lastPass: { deleted: 1 } });
  });
});

it("stops if the cluster has a reference that this node does not declare", async () => {
  const storage = memoryStorage();
  await (await openReplica({ storage, kinds })).close();
  const db = await openReplica({ storage, kinds: { order: kinds.order }, retention: { order: { by: "at" } } });
  expect(await db.retention()).toMatchObject([{ state: "failed" }]);
  await db.close();
});

it("opens, and reports the rule as failed, if the cluster's schema no longer fits the rule", async () => {
  const storage = memoryStorage();
  await (await openReplica({ storage, kinds: { order: { note: kinds.order.note } } })).close();
  const db = await openReplica({ storage, rules: "domain", retention: { order: { by: "at" } } });
  expect(await db.retention()).toMatchObject([{ state: "failed" }]);
  await db.close();
});

it.each<[string, object]>([
  ["an unknown kind", { orders: { by: "at" } }],
  ["an attribute that is not a date", { order: { by: "note" } }],
  ["a misspelled option", { order: { by: "at", keep: "400d" } }],
  ["a negative duration", { order: { by: "at", keepMs: -1 } }],
  ["a path as the archive", { order: { by: "at", archive: "/mnt/archive" } }],
  ["an undefined condition", { order: { by: "at", where: { note: undefined } } }],
  ["a cascade into an archived kind", { order: { by: "at" }, line: { by: "at", archive: async () => undefined } }],
])("openReplica rejects a rule with %s", async (_, retention) => {
  const opening = openReplica({ storage: memoryStorage(), kinds, retention: retention as never });
  await expect(opening).rejects.toMatchObject({ code: "invalid_argument" });
});
