import type { ExemptionName } from "./exemptions.js";
import type { CreationHistory, History } from "./history.js";

/** Returns the exemption that applies if the model cannot tell which creations of `uuid` exist. */
export const entryExemption = (
  history: History,
  uuid: string,
  creations: readonly CreationHistory[],
): ExemptionName | undefined => {
  const { forkedEntries, restamps, rewrites, untoldCopies } = history;
  if (rewrites.entries.has(uuid)) return "rewritten-entry";
  if (creations.some(({ creation }) => restamps.has(creation))) return "restamped-entry";
  const isRecorded = creations.length > 0 && creations.every(({ creates }) => creates.length > 0);
  if (creations.some(({ creation }) => history.isForked(creation))) return "forked-write";
  if (isRecorded) return undefined;
  // Healing also moves earlier creations to a new server UUID if it has to estimate the fork point.
  if (forkedEntries.has(uuid)) return "forked-write";
  return untoldCopies > 0 ? "rewritten-entry" : undefined;
};

/**
 * Returns whether somebody has restored an entry, and counts that. The model predicts whether such an entry exists, but
 * not which of its concurrent values the restore has chosen.
 */
export const mayBeRestored = ({ exemptions }: History, uuid: string, creations: readonly CreationHistory[]): boolean =>
  creations.some(({ restores }) => restores.length > 0) && exemptions.grant("rewritten-entry", uuid);

/**
 * Returns whether a fork or a repeated timestamp correction may have duplicated writes to an entry, and counts that.
 */
export const mayRepeatWrites = ({ exemptions, forkedEntries, restamps }: History, uuid: string): boolean =>
  (forkedEntries.has(uuid) && exemptions.grant("forked-write", uuid)) ||
  (restamps.mayRepeat(uuid) && exemptions.grant("restamped-twice", uuid));

/** Like `mayRepeatWrites`, but accepts a fork only if a node has reported it. No counter may be wrong unnoticed. */
export const mayMiscount = (history: History, uuid: string): boolean =>
  (history.isForkReported || history.restamps.mayRepeat(uuid)) && mayRepeatWrites(history, uuid);
