import { openReplica } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { expect, it } from "vitest";
import { listBackupDuties } from "./backup-duty.js";

const SCHEDULE = { everyMs: 60_000, keepCount: 1, directory: "" };

it.for([
  [{ schedule: { ...SCHEDULE, withIdentity: true } }, [{ origin: "hq", schedule: SCHEDULE }]],
  [{ schedule: SCHEDULE, recipients: ["age1mistyped"] }, []],
  [{ schedule: SCHEDULE, recipients: [] }, []],
  [{ schedule: { ...SCHEDULE, everyMs: 1 } }, []],
  [{ schedule: { ...SCHEDULE, keepCount: 0 } }, []],
  [{ schedule: { ...SCHEDULE, directory: "a\nb" } }, []],
] as const)("only the valid settings in %j can be inherited", async ([published, expected]) => {
  const replica = await openReplica({ storage: memoryStorage() });
  await internalsOf(replica).duties.publish("backup", "hq", published);
  expect(listBackupDuties(replica)).toEqual(expected);
  await replica.close();
});
