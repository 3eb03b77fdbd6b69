// Each test gives several nodes retention rules, and checks which of those rules may run.
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { connect, defineKinds, openReplica, type Replica, type RetentionRule, setRetention } from "../index.js";
import { internalsOf } from "../internals/internals-of.js";
import { inPieces } from "../testing/backups.js";

const kinds = defineKinds({
  order: { at: { type: "date", ordered: true }, status: { type: "string" } },
  line: { order: { reference: "order", belongs: "cascade" }, at: { type: "date", ordered: true } },
});

const DELETING: RetentionRule = { by: "at", keepMs: 0 };
const ARCHIVING: RetentionRule = { ...DELETING, archive: async () => undefined };

const open = async (): Promise<Replica> => {
  const db = await openReplica({ storage: memoryStorage(), kinds });
  onTestFinished(() => db.close());
  return db;
};

const publishedOn = (db: Replica) => internalsOf(db).retention.published;

/** Connects two nodes, and waits until the second has learned the rules of the first. */
const startPair = async (rules: Record<string, RetentionRule>): Promise<[Replica, Replica]> => {
  const [first, second] = [await open(), await open()];
  await first.create({ kind: "order", at: new Date(0) });
  setRetention(first, rules);
  await first.retention();
  connect(first, second);
  await expect.poll(() => publishedOn(second).foreign).toHaveLength(1);
  await second.waitFor(first.token());
  return [first, second];
};

const run = (db: Replica, takeOver = false) => db.runRetention({ includeRecent: true, takeOver });

it.for([
  ["order", "a second archive", ARCHIVING, "split the archive"],
  ["line", "a second archive", ARCHIVING, "split the archive"],
  ["order", "a rule without an archive", DELETING, "before they are archived"],
  ["line", "a rule without an archive", DELETING, "before they are archived"],
] as const)("an archive of each %s stops %s on a partner", async ([kind, , rule, harm]) => {
  const [first, second] = await startPair({ [kind]: ARCHIVING });
  setRetention(second, { order: rule });
  await expect(run(second)).rejects.toThrow(harm);
  expect(await second.count()).toBe(1);
  await expect.poll(() => publishedOn(first).foreign).toHaveLength(1);
  expect(await run(first)).toMatchObject([{ state: "active" }]);
});

it("two rules without an archive both run", async () => {
  const [, second] = await startPair({ order: DELETING });
  setRetention(second, { order: DELETING });
  await run(second);
  expect(await second.count()).toBe(0);
});

it("a removed rule releases the archive", async () => {
  const [first, second] = await startPair({ order: ARCHIVING });
  setRetention(second, { order: ARCHIVING });
  setRetention(first, {});
  await expect.poll(() => publishedOn(second).foreign).toEqual([]);
  await run(second);
  expect(await second.count()).toBe(0);
});

it("a takeover moves the archive, and stops the former node", async () => {
  const [first, second] = await startPair({ order: ARCHIVING });
  setRetention(second, { order: ARCHIVING });
  await run(second, true);
  await expect.poll(() => publishedOn(first).own).toEqual([]);
  await expect(run(first)).rejects.toThrow("split the archive");
  await expect.poll(() => publishedOn(second).foreign).toHaveLength(1);
  expect(await run(second)).toMatchObject([{ state: "active" }]);
});

it("a rebuilt node shows the rule of its backup, and runs it only once it is configured", async () => {
  const [lost, rebuilt] = [await open(), await open()];
  await lost.create({ kind: "order", at: new Date(0), status: "paid" });
  setRetention(lost, { order: { ...ARCHIVING, where: { status: "paid" } } });
  await lost.retention();
  await rebuilt.restore({ backup: inPieces(Buffer.concat(await Array.fromAsync(lost.backup()))) });
  expect(publishedOn(rebuilt).missing).toMatchObject([
    { kind: "order", settings: { by: "at", keepMs: 0, filter: '{"status":"paid"}', archive: "" } },
  ]);
  expect([await run(rebuilt), await rebuilt.count()]).toEqual([[], 1]);
  setRetention(rebuilt, { order: ARCHIVING });
  await run(rebuilt);
  expect([publishedOn(rebuilt).foreign, await rebuilt.count()]).toEqual([[], 0]);
});

it("a malformed rule is ignored", async () => {
  const db = await open();
  await internalsOf(db).duties.publish("retention", "other", { rules: { order: null, line: { archive: "" } } });
  expect(publishedOn(db).foreign).toEqual([]);
});
