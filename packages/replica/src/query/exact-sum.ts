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
  /** The sum of all other fractions, in parts. Each part collects the rounding errors of the part before it. */
  readonly fractions: number[];
  /** The sum of the terms that are NaN or infinite. */
  nonFinite: number;
}

const DECIMALS = 6;
const MILLION = 10 ** DECIMALS;

/** Different decimals of up to 15 digits are always different numbers. */
const MILLIONTHS_MAX = 1e15;

export const createSum = (): ExactSum => ({ millionths: 0, carried: 0n, fractions: [], nonFinite: 0 });

export const addTerm = (sum: ExactSum, term: number): void => {
  const millionths = Math.floor(term * MILLION + 0.5);
  if (Math.abs(millionths) < MILLIONTHS_MAX && millionths / MILLION === term) {
    sum.millionths += millionths;
    if (Math.abs(sum.millionths) < MILLIONTHS_MAX) return;
    sum.carried += BigInt(sum.millionths);
    sum.millionths = 0;
  } else if (Number.isInteger(term)) addInteger(sum, BigInt(term));
  else if (Number.isFinite(term)) addFraction(sum.fractions, term);
  else sum.nonFinite += term;
};

export const addInteger = (sum: ExactSum, term: bigint): void => {
  sum.carried += term * BigInt(MILLION);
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

const addFraction = (parts: number[], term: number): void => {
  let rest = term;
  for (let at = 0; rest !== 0; at += 1) {
    if (at === parts.length) parts.push(0);
    const part = parts[at] as number;
    const rounded = part + rest;
    // Knuth's TwoSum computes the exact error of the addition.
    const added = rounded - part;
    rest = part - (rounded - added) + (rest - added);
    parts[at] = rounded;
  }
};
