// A resend has a new change ID, and a later write to a counter, a set or a map does not replace the whole value. Only
// the parts of such a value can show that the lost writes have returned. See packages/postgres-bridge/src/README.md.
import { createHash } from "node:crypto";
import type { ChangeId } from "@concordat/crdt";
import type { LastWrite } from "@concordat/replica/internal";

/** The parts of a value that has reached the row. Stamps before 1.3 have none, and neither has a very large value. */
export interface StampParts {
  readonly counter?: CounterStamp;
  /** The hash of each element of a set, or of each value in a map, by the hash of its key. */
  readonly fields?: Readonly<Record<string, string>>;
}

interface CounterStamp {
  /** The step of each client's total, by the hash of the client's name. */
  readonly steps: Readonly<Record<string, number>>;
  /** The part of the value that is not in a client's total. */
  readonly rest: number;
  /** The part of `rest` that each server has added by its own increments, unless it is 0. */
  readonly shares: Readonly<Record<string, number>>;
}

type FieldWrite = NonNullable<LastWrite["fields"]>[number];

export const shortHash = (text: string): string => createHash("sha256").update(text).digest("base64").slice(0, 8);

export const toStampParts = ({ counter, fields }: LastWrite): StampParts => {
  if (counter) {
    const steps = Object.fromEntries([...counter.steps].map(([client, step]) => [shortHash(client), step]));
    const shares = Object.fromEntries([...counter.shares].filter(([, share]) => share !== 0));
    return { counter: { steps, rest: counter.rest, shares } };
  }
  const hashes = fields?.flatMap(({ key, value }) => (value === undefined ? [] : [[shortHash(key), hashField(value)]]));
  return hashes ? { fields: Object.fromEntries(hashes) } : {};
};

/**
 * Returns `counter` with the later of each client's steps, for a node that still lacks some of the row's increments.
 */
export const withLostSteps = (counter: CounterStamp, before: CounterStamp): CounterStamp => {
  const steps = { ...counter.steps };
  for (const [client, step] of Object.entries(before.steps)) steps[client] = Math.max(step, steps[client] ?? step);
  return { ...counter, steps };
};

/**
 * Returns whether a counter provably has every increment that the row has.
 *
 * @param changes the newest change of each server that has contributed to the row's value.
 */
export const hasAllIncrements = (write: LastWrite, row: CounterStamp, changes: readonly ChangeId[]): boolean => {
  const { counter } = toStampParts(write);
  if (!counter || Object.entries(row.steps).some(([client, step]) => (counter.steps[client] ?? -1) < step))
    return false;
  if (counter.rest === row.rest) return true;
  // The servers have also counted. That is safe if they have lost nothing, and if nobody has assigned a number.
  const hasShare = (change: ChangeId): boolean =>
    write.includes(change) || counter.shares[change.server] === row.shares[change.server];
  return sumOfAssignments(counter) === sumOfAssignments(row) && changes.every(hasShare);
};

const sumOfAssignments = ({ rest, shares }: CounterStamp): number =>
  Object.values(shares).reduce((left, share) => left - share, rest);

/**
 * Returns the last write to each field that differs from the row. It is `undefined` for a field that the node lacks.
 */
export const listDifferingFields = (
  fields: readonly FieldWrite[],
  row: NonNullable<StampParts["fields"]>,
): (FieldWrite | undefined)[] => {
  const byKey = new Map(fields.map((field) => [shortHash(field.key), field]));
  return [...new Set([...byKey.keys(), ...Object.keys(row)])]
    .filter((key) => hashField(byKey.get(key)?.value) !== row[key])
    .map((key) => byKey.get(key));
};

/** The value of a set's element is the empty string, which needs no hash. */
const hashField = (value: string | undefined): string | undefined => value && shortHash(value);
