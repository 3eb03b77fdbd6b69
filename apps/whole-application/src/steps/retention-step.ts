import { expiringRows } from "../model/retention-model.js";
import { checkRows, describeRow, findRow, type KindName } from "../model/row.js";
import { check } from "../model/violation.js";
import { rowOf } from "../world/conversions.js";
import { pull } from "../world/replication.js";
import { HOUR_MS } from "../world/test-clock.js";
import { KEEP_MS } from "../world/test-node.js";
import type { World } from "../world/world.js";
import { codeOf } from "./write-transaction.js";

/** Runs a retention pass, and checks that it archives and deletes exactly the families that are due. */
export const runRetention = async (world: World): Promise<void> => {
  const { chance, events, ledger } = world.run;
  const [hub, partner] = world.hubs;
  world.passTime(chance.pick([0, 2, 2]) * HOUR_MS);
  const hasPulled = chance.is(0.75);
  hub.isArchiveBroken = chance.is(0.1);
  const circumstances = `${hasPulled ? "after" : "without"} a pull${hub.isArchiveBroken ? ", with a broken archive" : ""}`;
  world.run.log(() => `${hub.name} runs retention ${circumstances}`);
  if (hasPulled) await pull({ consumer: hub, supplier: partner });

  const [before, conflicts, { entries }] = [
    await hub.rows(),
    await hub.reviewConflicts(),
    await hub.db.list({ limit: 1_000 }),
  ];
  const due = expiringRows(before, {
    // The partner may have renewed any entry that was not yet due at the last pull.
    placedBeforeMs: hub.pulledAtMs - KEEP_MS,
    createdBeforeMs: hub.clock.nowMs - KEEP_MS,
    createdAtMs: new Map(entries.map(({ createdAt, uuid }) => [uuid, createdAt.ts / 1_000])),
    conflicting: new Set(conflicts.filter(({ kind }) => kind === "overwrite").map(({ uuid }) => uuid)),
  });
  hub.archive.length = 0;
  await hub.db.runRetention().catch((error: unknown) => {
    if (!(hub.isArchiveBroken && codeOf(error) === "retention_failed")) throw error;
  });
  await hub.disk.idle();
  const after = await hub.rows();
  const gone = before.filter(({ uuid }) => !findRow(after, uuid));
  for (const { uuid } of gone) world.run.log(() => `  ${uuid} expires`);
  events.add("expired entries", gone.length);

  const early = gone.find((row) => hub.isArchiveBroken || !due.includes(row));
  check(!early, "retention deletes an entry that it must keep", () => describeRow(early));
  if (hasPulled && !hub.isArchiveBroken) checkRows(gone, due, "retention keeps a due entry", hub.name);
  checkRows(
    after,
    before.filter((row) => !gone.includes(row)),
    "retention changes other entries",
    hub.name,
  );
  const archived = hub.archive.map(({ attributes, kind, rest, uuid }) =>
    rowOf({ uuid, attributes: { ...rest, ...attributes } }, kind as KindName),
  );
  checkRows(archived, gone, "the archive differs from the deleted entries", hub.name);
  ledger.observe(before, after);
  hub.isArchiveBroken = false;
};
