import { expectOnlyOptions } from "../api/arguments.js";
import { isRecord } from "../api/is-record.js";
import { ReplicaError } from "../api/replica-error.js";
import type { RetentionRule } from "../api/retention.js";
import type { FilterCondition } from "../filter/filter-condition.js";
import { DAY_MS } from "./job-time.js";

interface GivenRule extends RetentionRule {
  /** The daemon's filter. */
  readonly condition?: FilterCondition | undefined;
  /** The expression from which `condition` was parsed. */
  readonly conditionText?: string | undefined;
}

/** Retention rules by kind. */
export type GivenRules = Readonly<Record<string, GivenRule>>;

export interface ParsedRule extends GivenRule {
  readonly kind: string;
  readonly keepMs: number;
}

const KEEP_MS_DEFAULT = 7 * DAY_MS;
const KEEP_MS_MAX = 36_500 * DAY_MS;

/**
 * Validates the parts of the rules that do not depend on the schema.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const parseRules = (given: GivenRules): ParsedRule[] => {
  if (!isRecord(given as unknown))
    throw new ReplicaError("invalid_argument", "The option retention must be an object with one rule per kind.");
  return Object.entries(given).map(([kind, rule]) => {
    if (typeof rule?.by !== "string") throw invalidRule(kind, '"by" must be the name of an attribute.');
    expectOnlyOptions(rule, {
      by: true,
      keepMs: true,
      where: true,
      archive: true,
      condition: true,
      conditionText: true,
    });
    const { archive, keepMs = KEEP_MS_DEFAULT, where = {} } = rule;
    if (typeof keepMs !== "number" || !(keepMs >= 0 && keepMs <= KEEP_MS_MAX))
      throw invalidRule(kind, `"keepMs" must be from 0 to 100 years in milliseconds, but got ${String(keepMs)}.`);
    if (archive !== undefined && typeof archive !== "function")
      throw invalidRule(kind, '"archive" must be a function, such as parquetArchive(directory).');
    if (!isRecord(where) || Object.values(where).includes(undefined))
      throw invalidRule(kind, '"where" must be an object of conditions, none of which is undefined.');
    return { ...rule, kind, keepMs };
  });
};

export const invalidRule = (kind: string, problem: string): ReplicaError =>
  new ReplicaError("invalid_argument", `Invalid retention rule for ${JSON.stringify(kind)}: ${problem}`);
