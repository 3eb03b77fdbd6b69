import { expectOnlyOptions } from "../api/arguments.js";
import { isRecord } from "../api/is-record.js";
import { ReplicaError } from "../api/replica-error.js";

/**
 * Returns the `batchSize` option of `modifyAll` or `deleteAll`. An argument that is not an object is ignored, because
 * `conditions.map(kind.deleteAll)` passes an index in its place.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const batchSizeOf = (options: unknown): number | undefined => {
  if (!isRecord(options)) return undefined;
  expectOnlyOptions(options, { batchSize: true });
  const { batchSize } = options;
  if (batchSize === undefined) return undefined;
  if (typeof batchSize === "number" && Number.isSafeInteger(batchSize) && batchSize > 0) return batchSize;
  const printed = typeof batchSize === "string" ? JSON.stringify(batchSize) : String(batchSize);
  throw new ReplicaError(
    "invalid_argument",
    `batchSize must be a positive integer, but got ${printed}. Omit it to write all entries in one transaction.`,
  );
};

/**
 * Rejects the `batchSize` option inside a transaction.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const expectNoBatches = (options: unknown): void => {
  if (batchSizeOf(options) === undefined) return;
  throw new ReplicaError(
    "invalid_argument",
    "batchSize cannot be used inside a transaction, which commits all of its writes at once. Make this call outside transact().",
  );
};
