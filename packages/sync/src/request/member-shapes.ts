import { parseUuid, type Uuid } from "@concordat/replica";
import * as v from "valibot";
import { SyncProblem } from "./sync-problem.js";

/**
 * The maximum nesting depth. It exceeds the depth of any storable value, even with every level escaped, but is low
 * enough for safe recursion.
 */
const DEPTH_MAX = 300;

/** Counter sequence numbers (steps) are computed from transaction numbers, and must be safe integers. */
const NUMBER_MAX = 2 ** 40;

export const integerUpTo = (max: number): v.GenericSchema<number> =>
  v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(max));

export const transactionNumber = integerUpTo(NUMBER_MAX);

export const shortString = v.pipe(v.string(), v.minLength(1), v.maxLength(100));

export const entryUuid = v.custom<Uuid>((uuid) => typeof uuid === "string" && parseUuid(uuid) === uuid);

export const isTooDeep = (json: unknown, depthMax = DEPTH_MAX): boolean => {
  if (typeof json !== "object" || json === null) return false;
  if (depthMax === 0) return true;
  for (const member of Object.values(json))
    if (typeof member === "object" && isTooDeep(member, depthMax - 1)) return true;
  return false;
};

export const invalidRequest = (problem: string): SyncProblem =>
  new SyncProblem("invalid_request", `Invalid sync request. ${problem}`);
