import type { Database } from "../database/database.js";
import { historySettingsOf } from "../database/history-settings.js";
import type { JobRecord } from "./job-record.js";
import { DAY_MS } from "./job-time.js";
import { familyKinds } from "./rule-schema.js";

/** The share of the history's size limit that the job may use per day. It also leaves this share free. */
const SHARE = 0.1;

/** The size of a deletion that needs a history record of its own, because it is the only one in its area. */
const DELETION_BYTES_MAX = 256;

/** Returns how many entries the job may delete now, without pushing other records out of the history. */
export const historyAllowance = (database: Database, job: JobRecord, kind: string): number => {
  const settings = historySettingsOf(database.rules);
  if (!settings?.enabled || [...familyKinds(database, kind)].every((name) => settings.excludedKinds.includes(name)))
    return Number.POSITIVE_INFINITY;
  const freeBytes = (1 - SHARE) * settings.bytesMax - historyBytes(database);
  return Math.floor(Math.min(freeBytes, SHARE * settings.bytesMax - spentToday(job)) / DELETION_BYTES_MAX);
};

export const historyBytes = ({ state }: Database): number => state.history?.bytes ?? 0;

export const spendHistory = (job: JobRecord, bytes: number): void => {
  if (bytes > 0) job.history = { day: dayOf(job), bytes: spentToday(job) + bytes };
};

const spentToday = (job: JobRecord): number => (job.history.day === dayOf(job) ? job.history.bytes : 0);

const dayOf = ({ timeMs }: JobRecord): number => Math.floor(timeMs / DAY_MS);
