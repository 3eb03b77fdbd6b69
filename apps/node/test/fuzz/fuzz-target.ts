import type { Random } from "./random.js";

/** A fuzz target: a parser that handles untrusted input. */
export interface FuzzTarget {
  readonly name: string;
  /** The target's weight when cases are distributed. The weights add up to about a thousand. */
  readonly share: number;
  /** Generates an input by picking a sample and possibly mutating it. */
  readonly input: (random: Random) => Uint8Array | string;
  /**
   * Parses the input and returns whether it was accepted. Throws the package's own error if the input is invalid, or a
   * `Violation` if the parsed result is wrong.
   */
  readonly read: (input: Uint8Array | string, random: Random) => boolean | Promise<boolean>;
  /**
   * Returns whether an error is a proper rejection: the package's own error class, with a code that indicates invalid
   * input.
   */
  readonly isRefusal: (error: unknown) => boolean;
}

/** The error thrown when a parser accepts invalid input or misbehaves. */
export class Violation extends Error {
  override readonly name = "Violation";
}

/** Longer inputs are truncated, because the time and memory limits assume inputs of at most this size. */
export const INPUT_BYTES_MAX = 128 * 1024;
