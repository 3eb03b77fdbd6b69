import { expiringRows, type RetentionSetting } from "../model/retention-model.js";
import { SHOPS } from "../model/rights.js";
import { checkRows, describeRow, findRow, type KindName, REFERENCES, type Row, type Rows } from "../model/row.js";
import { check } from "../model/violation.js";
import { applyWrite, NO_CHANGES } from "../model/write.js";
import { rowOf } from "../world/conversions.js";
import { pull } from "../world/replication.js";
import { HOUR_MS } from "../world/test-clock.js";
import type { World } from "../world/world.js";
import { commit } from "./sales.js";
import { editNote } from "./write-steps.js";
import { codeOf } from "./write-transaction.js";

/** Lets an order become due while the other hub is offline. That hub may have renewed the order, so it must stay. */
export const expireDuringPartition = async (world: World): Promise<void> => {
  const { hubs, run } = world;
  const [hub, partner] = hubs;
  if (partner) await pull({ consumer: hub, supplier: partner });
  const placedAt = (Math.floor(run.nowMs / HOUR_MS) + 0.5) * HOUR_MS;
  const fields = { area: run.chance.pick(SHOPS), status: "paid", placedAt };
  await commit(run, hub, { ...NO_CHANGES, op: "create", kind: "order", uuid: "", fields });
  world.passTime(2 * HOUR_MS);
  await runRetention(world, true);
};

/** Runs a retention pass, and checks that it archives and deletes exactly the families that are due. */
export const runRetention = async (world: World, isPartnerAbsent = false): Promise<void> => {
  const { chance, events, ledger } = world.run;
  const [hub, partner] = world.hubs;
  world.passTime(chance.pick([0, 2, 2]) * HOUR_MS);
  const hasPulled = partner === undefined || (chance.is(0.75) && !isPartnerAbsent);
  hub.isArchiveBroken = chance.is(0.1);
  const circumstances = `${hasPulled ? "after" : "without"} a pull${hub.isArchiveBroken ? ", with a broken archive" : ""}`;
  world.run.log(() => `${hub.name} runs retention ${circumstances}`);
  if (hasPulled && partner) await pull({ consumer: hub, supplier: partner });

  const [rows, conflicts, { entries }] = [
    await hub.rows(),
    await hub.reviewConflicts(),
    await hub.db.list({ limit: 1_000 }),
  ];
  const setting: RetentionSetting = {
    nowMs: hub.clock.nowMs,
    pulledAtMs: partner ? hub.pulledAtMs : hub.clock.nowMs,
    createdAtMs: new Map(entries.map(({ createdAt, restoredAt = createdAt, uuid }) => [uuid, restoredAt.ts / 1_000])),
    held: conflicts.filter(({ kind }) => kind === "overwrite" || kind === "creation").map(({ uuid }) => uuid),
  };
  const due = expiringRows(rows, setting);
  hub.archive.length = 0;
  let before = rows;
  /**
   * The family that is edited while it is being archived, and those that it holds. They may stay until the next pass.
   */
  let edited: Rows = [];
  const target = chance.is(0.3) ? chance.pickByUuid(due) : undefined;
  if (target)
    hub.duringArchive = async () => {
      before = applyWrite(rows, await editNote(world.run, hub, target));
      const unaffected = expiringRows(rows, { ...setting, held: [...setting.held, target.uuid] });
      edited = due.filter((row) => !unaffected.includes(row));
    };
  // Without `serve()`, only its operator knows that a spare has replaced the archiving node.
  await hub.db.runRetention({ takeOver: hub.isSpare }).catch((error: unknown) => {
    if (!(hub.isArchiveBroken && codeOf(error) === "retention_failed")) throw error;
  });
  hub.duringArchive = undefined;
  await hub.disk.idle();
  const after = await hub.rows();
  const gone = before.filter(({ uuid }) => !findRow(after, uuid));
  for (const { uuid } of gone) world.run.log(() => `  ${uuid} expires`);
  for (const { kind } of gone) events.add(`expired entries: ${kind}`);

  const early = gone.find((row) => hub.isArchiveBroken || !findRow(due, row.uuid));
  check(!early, "retention deletes an entry that it must keep", () => describeRow(early));
  const referrer = after.find(({ fields }) => Object.keys(REFERENCES).some((name) => findRow(gone, fields[name])));
  check(!referrer, "retention leaves a dangling reference", () => describeRow(referrer));
  const kept = due.find(({ uuid }) => findRow(after, uuid) && !findRow(edited, uuid));
  check(!(kept && hasPulled && !hub.isArchiveBroken), "retention keeps a due entry", () => describeRow(kept));
  checkRows(
    after,
    before.filter((row) => !gone.includes(row)),
    "retention changes other entries",
    hub.name,
  );
  const archived = hub.archive.map(({ attributes, kind, rest, uuid }) =>
    rowOf({ uuid, attributes: { ...rest, ...attributes } }, kind as KindName),
  );
  const isSuperseded = ({ uuid }: Row, at: number): boolean =>
    findRow(edited, uuid) !== undefined &&
    (findRow(after, uuid) ?? findRow(archived.slice(at + 1), uuid)) !== undefined;
  const latest = archived.filter((row, at) => !isSuperseded(row, at));
  checkRows(latest, gone, "the archive differs from the deleted entries", hub.name);
  ledger.observe(before, after);
  hub.isArchiveBroken = false;
};
