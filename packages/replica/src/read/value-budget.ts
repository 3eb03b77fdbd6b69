import { isRecord } from "../api/is-record.js";
import { ReplicaError } from "../api/replica-error.js";

/** The size that is assumed for a number, a boolean or a date, and for the overhead of any other value. */
const SCALAR_BYTES = 16;

/**
 * Counts the approximate size of a response while it is built, so that a page of large values can end early.
 *
 * A caller adds items until `isSpent`. The last item may therefore exceed the budget, and a page is never empty.
 */
export class ValueBudget {
  #leftBytes: number;

  constructor(bytesMax: number) {
    this.#leftBytes = bytesMax;
  }

  get isSpent(): boolean {
    return this.#leftBytes <= 0;
  }

  /** Counts `item` against the budget, and returns it. */
  spend<T>(item: T): T {
    if (this.#leftBytes !== Number.POSITIVE_INFINITY) this.#leftBytes -= sizeOf(item);
    return item;
  }
}

/**
 * Validates the option `bytesMax`, which is unlimited by default.
 *
 * @throws ReplicaError `invalid_argument`.
 */
export const parseBytesMax = (given: unknown): number => {
  if (given === undefined) return Number.POSITIVE_INFINITY;
  if (typeof given === "number" && given >= 1) return given;
  throw new ReplicaError("invalid_argument", `"bytesMax" must be a positive number, but got ${String(given)}.`);
};

/** Returns the approximate size of a value in bytes. */
export const sizeOf = (value: unknown): number => {
  if (typeof value === "string" || value instanceof Uint8Array) return SCALAR_BYTES + value.length;
  let bytes = SCALAR_BYTES;
  if (Array.isArray(value)) for (const element of value) bytes += sizeOf(element);
  else if (isRecord(value)) for (const [key, member] of Object.entries(value)) bytes += key.length + sizeOf(member);
  return bytes;
};
