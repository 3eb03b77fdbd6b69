/**
 * A sum without rounding errors, which therefore does not depend on the order of its terms.
 *
 * An amount such as 19.99 is added as the decimal that was written, and not as the nearest binary fraction. Otherwise
 * the errors of those fractions would remain, and 0.1 + 0.2 - 0.3 would not be 0.
 */
export interface ExactSum {
  /** The sum of the short decimals, in millionths. It is always a safe integer. */
  millionths: number;
  /** The millionths that did not fit into `millionths`. */
  carried: bigint;
  /** The sum of all other fractions, as numbers whose bits do not overlap (Shewchuk's expansion). */
  readonly fractions: number[];
  /** The sum of the terms that are NaN or infinite. */
  nonFinite: number;
}

const DECIMALS = 6;
const MILLION = 10 ** DECIMALS;

/** Different decimals of up to 15 digits are always different numbers. */
const MILLIONTHS_MAX = 1e15;

export const createSum = (): ExactSum => ({ millionths: 0, carried: 0n, fractions: [], nonFinite: 0 });

export const addTerm = (sum: ExactSum, term: number | bigint): void => {
  const millionths = Math.round(Number(term) * MILLION);
  if (Math.abs(millionths) < MILLIONTHS_MAX && millionths / MILLION === term) {
    sum.millionths += millionths;
    if (Math.abs(sum.millionths) < MILLIONTHS_MAX) return;
    sum.carried += BigInt(sum.millionths);
    sum.millionths = 0;
  } else if (typeof term === "bigint" || Number.isInteger(term)) sum.carried += BigInt(term) * BigInt(MILLION);
  else if (Number.isFinite(term)) addFraction(sum.fractions, term);
  else sum.nonFinite += term;
};

export const mergeSum = (sum: ExactSum, other: ExactSum): void => {
  sum.carried += other.carried + BigInt(other.millionths);
  sum.nonFinite += other.nonFinite;
  for (const fraction of other.fractions) addFraction(sum.fractions, fraction);
};

/** Returns the number that is nearest to the sum. */
export const roundedSum = ({ millionths, carried, fractions, nonFinite }: ExactSum): number => {
  if (nonFinite !== 0) return nonFinite;
  if (carried === 0n && fractions.length === 0) return millionths / MILLION;
  // Write the sum as one exact decimal, so that parsing it is the only step that rounds.
  let digits = carried + BigInt(millionths);
  let decimals = DECIMALS;
  for (let fraction of fractions) {
    let bits = 0;
    for (; !Number.isInteger(fraction); bits += 1) fraction *= 2;
    digits = digits * 10n ** BigInt(bits) + BigInt(fraction) * 5n ** BigInt(bits) * 10n ** BigInt(decimals);
    decimals += bits;
  }
  return Number(`${digits}e-${decimals}`);
};

/** Returns a sum that has only integer terms. */
export const integerSum = ({ millionths, carried }: ExactSum): bigint =>
  (carried + BigInt(millionths)) / BigInt(MILLION);

/** Adds `term` to each part in turn, and keeps the rounding error of each addition as a new part. */
const addFraction = (parts: number[], term: number): void => {
  let running = term;
  let kept = 0;
  for (const part of parts) {
    const rounded = running + part;
    const error = Math.abs(running) < Math.abs(part) ? running - (rounded - part) : part - (rounded - running);
    if (error !== 0) parts[kept++] = error;
    running = rounded;
  }
  parts[kept] = running;
  while (parts.length > kept + 1) parts.pop();
};
