import { expectOnlyOptions } from "../api/arguments.js";
import type { HistorySettings, HistorySettingsChange } from "../api/history.js";
import { ReplicaError } from "../api/replica-error.js";
import { type Declared, HISTORY_RULE, type RuleList } from "./rule-list.js";

const DEFAULTS: HistorySettings = { enabled: false, bytesMax: 1024 ** 3, excludedKinds: [] };

const isBytesMax = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) > 0;

const isKindList = (value: unknown): value is readonly string[] =>
  Array.isArray(value) && value.every((kind) => typeof kind === "string" && kind !== "");

/** Returns the cluster's history settings, or `undefined` if no node has ever set them. */
export const historySettingsOf = (list: RuleList): HistorySettings | undefined => {
  const stated = list[HISTORY_RULE]?.[2];
  return (
    stated && {
      enabled: stated.enabled === true,
      bytesMax: isBytesMax(stated.bytesMax) ? stated.bytesMax : DEFAULTS.bytesMax,
      excludedKinds: isKindList(stated.excludedKinds) ? stated.excludedKinds : DEFAULTS.excludedKinds,
    }
  );
};

export const isHistoryOn = (list: RuleList): boolean => list[HISTORY_RULE]?.[2].enabled === true;

/**
 * Validates a change to the settings, and returns the settings that the change specifies.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const parseHistoryChange = (change: HistorySettingsChange): Declared[string] => {
  expectOnlyOptions(change ?? (null as never), DEFAULTS);
  const { enabled, bytesMax, excludedKinds } = change;
  if (enabled !== undefined && typeof enabled !== "boolean") throw invalid("enabled", "true or false", enabled);
  if (bytesMax !== undefined && !isBytesMax(bytesMax)) throw invalid("bytesMax", "a positive integer", bytesMax);
  if (excludedKinds !== undefined && !isKindList(excludedKinds))
    throw invalid("excludedKinds", "a list of kind names", excludedKinds);
  return Object.fromEntries(Object.entries(change).filter(([, value]) => value !== undefined)) as Declared[string];
};

/**
 * Converts the `history` option for `openReplica` to a settings change. Throws the same errors as `parseHistoryChange`.
 */
export const parseHistoryOption = (option: boolean | HistorySettingsChange): Declared[string] =>
  typeof option === "boolean" ? { enabled: option } : { enabled: true, ...parseHistoryChange(option) };

const invalid = (name: string, expected: string, given: unknown): ReplicaError =>
  new ReplicaError(
    "invalid_argument",
    `The history setting "${name}" must be ${expected}, but got ${typeof given === "bigint" ? given : JSON.stringify(given)}.`,
  );
