import { type ServerUuid, sameBytes, type Value, type ValueBytes } from "@concordat/crdt";
import { DEFAULT_LIMITS, decodeValue, encodeValue } from "@concordat/protocol";
import { brand } from "@concordat/storage/internal";
import { expectOnlyOptions } from "../api/arguments.js";
import type { DefinedKind } from "../api/merge-kind.js";
import { messageOf } from "../api/replica-error.js";

/**
 * The laws that a merge type must satisfy. If a merge type violates one of them, replicas with the same writes can
 * return different values.
 */
export type MergeKindLaw =
  /** `join` accepts any two values without throwing. */
  | "total"
  /** `join(a, b)` equals `join(b, a)`. */
  | "commutative"
  /** `join(join(a, b), c)` equals `join(a, join(b, c))`. */
  | "associative"
  /** `join(a, a)` equals `a`. */
  | "idempotent"
  /** `join(empty, a)` equals `a`. */
  | "neutral"
  /** `decode(encode(a))` equals `a`. */
  | "decoded"
  /** A value always has the same encoding. */
  | "deterministic"
  /** `join`, `encode`, `change` and `show` do not modify their arguments. */
  | "pure"
  /** `encode` and `show` return values that can be stored. */
  | "encoded";

/** The error that `checkMergeKind` throws when a merge type violates a law. */
export class MergeKindLawError extends Error {
  static {
    brand(MergeKindLawError, "MergeKindLawError");
  }

  override readonly name = "MergeKindLawError";

  constructor(
    readonly law: MergeKindLaw,
    message: string,
    /** The values for which the law does not hold. */
    readonly counterexample: readonly unknown[],
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

/** Options for `checkMergeKind`. */
export interface CheckMergeKindOptions {
  /** The seed for all generated values. The default is 1. */
  readonly seed?: number | undefined;
  /**
   * The number of triples of values to test. The default is 1,000. If the samples form fewer triples, all of them are
   * tested.
   */
  readonly rounds?: number | undefined;
  /** Values to pass to the merge type's `change` function. */
  readonly writes?: readonly Value[] | undefined;
}

/**
 * Tests that a custom merge type satisfies the laws of a CRDT. Call it from your own tests.
 *
 * @param samples values that cover every case that the merge type distinguishes. It can also be a function that
 * generates a value from `random`, which returns seeded numbers from 0 up to 1.
 * @throws MergeKindLawError with the violated law, a counterexample and the seed.
 *
 * @example
 * ```ts
 * import { checkMergeKind, defineMergeKind } from "concordat";
 *
 * const max = defineMergeKind<number>({
 *   name: "example.com/max",
 *   empty: 0,
 *   join: (left, right) => Math.max(left, right),
 *   encode: (value) => value,
 *   decode: (encoded) => Number(encoded),
 * });
 * checkMergeKind(max, [0, 1, 7, 100]);
 * ```
 */
export const checkMergeKind = <T>(
  kind: DefinedKind<T>,
  samples: readonly T[] | ((random: () => number) => T),
  options: CheckMergeKindOptions = {},
): void => {
  expectOnlyOptions(options, { seed: true, rounds: true, writes: true });
  const { seed = 1, rounds = 1_000, writes = [] } = options;
  const random = seeded(seed);
  const trial = new LawTrial(kind, seed);
  trial.value(kind.empty);
  for (const [a, b, c] of triplesOf(samples, rounds, random)) {
    trial.value(a);
    trial.joins(a, b, c);
    for (const written of writes) trial.write(a, written);
  }
};

class LawTrial<T> {
  constructor(
    private readonly kind: DefinedKind<T>,
    private readonly seed: number,
  ) {}

  value(a: T): void {
    const { empty, decode, show } = this.kind;
    this.#expectSame("deterministic", a, a, "encode(a) returns different results for the same value", [a]);
    const decoded = this.#call("decoded", "decode(encode(a))", [a], () => decode(decodeValue(this.#bytes(a, [a]))));
    this.#expectSame("decoded", decoded, a, "decode(encode(a)) does not equal a", [a]);
    this.#call("encoded", "show(a)", [a], () => encodeValue(show(a)));
    this.#expectSame("neutral", this.#join(empty, a), a, "join(empty, a) does not equal a", [a]);
    this.#expectSame("idempotent", this.#join(a, a), a, "join(a, a) does not equal a", [a]);
  }

  joins(a: T, b: T, c: T): void {
    const ab = this.#join(a, b);
    this.#expectSame("commutative", ab, this.#join(b, a), "join(a, b) does not equal join(b, a)", [a, b]);
    const [left, right] = [this.#join(ab, c), this.#join(a, this.#join(b, c))];
    this.#expectSame("associative", left, right, "join(join(a, b), c) does not equal join(a, join(b, c))", [a, b, c]);
    this.#expectSame("idempotent", this.#join(ab, a), ab, "join(join(a, b), a) does not equal join(a, b)", [a, b]);
    this.value(ab);
  }

  /**
   * Checks that a write produces a valid value without modifying the old one. The merge type may also reject the write.
   */
  write(a: T, written: Value): void {
    const before = this.#bytes(a, [a]);
    let changed: T;
    try {
      changed = this.kind.change(a, written, SOME_CHANGE);
    } catch {
      return;
    }
    this.#expect("pure", this.#bytes(a, [a]), before, "change(a, written) modifies a", [a, written]);
    this.value(this.#join(a, changed));
  }

  #join(a: T, b: T): T {
    return this.#call("total", "join(a, b)", [a, b], () => this.kind.join(a, b));
  }

  /** Runs a function of the merge type, and checks that it does not modify its arguments. */
  #call<R>(law: MergeKindLaw, what: string, given: readonly T[], run: () => R): R {
    const before = given.map((one) => this.#bytes(one, given));
    const result = this.#run(law, what, given, run);
    for (const [at, one] of given.entries())
      this.#expect("pure", this.#bytes(one, given), before[at] as ValueBytes, `${what} modifies ${"abc"[at]}`, given);
    return result;
  }

  #bytes(value: T, shown: readonly unknown[]): ValueBytes {
    const bytes = this.#run("encoded", "encode(value)", shown, () => encodeValue(this.kind.encode(value)));
    if (bytes.length <= DEFAULT_LIMITS.entryBytesMax) return bytes;
    const problem = `a value encodes to ${bytes.length} bytes, but an entry is limited to ${DEFAULT_LIMITS.entryBytesMax} bytes`;
    throw this.#error("encoded", problem, shown);
  }

  #expectSame(law: MergeKindLaw, actual: T, expected: T, message: string, shown: readonly unknown[]): void {
    this.#expect(law, this.#bytes(actual, shown), this.#bytes(expected, shown), message, shown);
  }

  #expect(law: MergeKindLaw, actual: ValueBytes, expected: ValueBytes, message: string, shown: readonly unknown[]) {
    if (sameBytes(actual, expected)) return;
    const [is, not] = [actual, expected].map((bytes) => textOf(decodeValue(bytes)));
    throw this.#error(law, `${message} (${is} versus ${not})`, shown);
  }

  #run<R>(law: MergeKindLaw, what: string, shown: readonly unknown[], run: () => R): R {
    try {
      return run();
    } catch (cause) {
      throw this.#error(law, `${what} throws: ${messageOf(cause)}`, shown, { cause });
    }
  }

  #error(law: MergeKindLaw, message: string, shown: readonly unknown[], options?: ErrorOptions): MergeKindLawError {
    const values = shown.map((value, index) => `${"abc"[index]} = ${textOf(value)}`).join(", ");
    const text = `The merge type ${this.kind.name} violates the "${law}" law: ${message}. Counterexample: ${values} (seed ${this.seed}).`;
    return new MergeKindLawError(law, text, shown, options);
  }
}

function* triplesOf<T>(
  samples: readonly T[] | ((random: () => number) => T),
  rounds: number,
  random: () => number,
): Generator<readonly [T, T, T]> {
  if (typeof samples === "function") {
    for (let round = 0; round < rounds; round += 1) yield [samples(random), samples(random), samples(random)];
    return;
  }
  if (samples.length ** 3 <= rounds) {
    for (const a of samples) for (const b of samples) for (const c of samples) yield [a, b, c];
    return;
  }
  const some = (): T => samples[Math.floor(random() * samples.length)] as T;
  // Use each sample at least once.
  for (const a of samples) yield [a, some(), some()];
  for (let round = samples.length; round < rounds; round += 1) yield [some(), some(), some()];
}

/** Creates a mulberry32 pseudo-random number generator. */
const seeded = (seed: number): (() => number) => {
  let state = seed | 0;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
};

const SOME_CHANGE = { ts: 1, server: "00000000-0000-4000-8000-000000000000" as ServerUuid };

const TEXT_CHARACTERS_MAX = 200;

const textOf = (value: unknown): string => {
  const text = JSON.stringify(value, plain) ?? String(value);
  return text.length <= TEXT_CHARACTERS_MAX ? text : `${text.slice(0, TEXT_CHARACTERS_MAX)}…`;
};

const plain = (_: string, value: unknown): unknown => {
  if (typeof value === "bigint") return `${value}n`;
  if (value instanceof Uint8Array) return { $bytes: [...value] };
  if (value instanceof Map) return { $map: [...value] };
  return value instanceof Set ? { $set: [...value] } : value;
};
