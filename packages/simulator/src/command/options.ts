import { InvalidArgumentError } from "commander";
import { ALL_KINDS, type FaultKind } from "../schedule/fault-profile.js";

export interface CommandOptions {
  readonly seed?: number;
  readonly seeds: number;
  readonly from: number;
  readonly steps: number;
  readonly nodes?: number;
  readonly minutes?: number;
  /** No new seed is started after this many seconds. */
  readonly secondsMax?: number;
  /**
   * The run fails if any fault class was triggered fewer than this many times. The minimum is lower for operator
   * procedures, and for a run that the time limit ended early.
   */
  readonly eachFault: number;
  /** The file that the statistics are written to during the run. */
  readonly figures?: string;
  readonly workers: number;
  /** The fault classes that are added to every seed. */
  readonly with: readonly FaultKind[];
  /** The only fault classes to use. If the list is empty, the fault classes are not restricted. */
  readonly only: readonly FaultKind[];
  /** Whether every seed uses sites (partial replicas). */
  readonly sites?: boolean | undefined;
  /** Whether every seed ends with a site that sends forged changes. */
  readonly faultySite?: boolean | undefined;
  /** Whether machines often resume from snapshots with memory. */
  readonly resumes?: boolean | undefined;
  /** Whether the full nodes compare their entries every few seconds. */
  readonly compares?: boolean | undefined;
  /** Whether to measure how many corrupted values the checker misses. */
  readonly corrupt?: boolean | undefined;
  readonly failuresMax: number;
  readonly scenario?: string;
  readonly scale: boolean;
  /** The path of the SVG file that `--scale` writes. */
  readonly plot?: string;
  readonly shrink: boolean;
  readonly json: boolean;
}

export const faultKinds = (text: string, before: readonly FaultKind[]): readonly FaultKind[] => {
  const kind = ALL_KINDS.find((each) => each === text);
  if (kind === undefined) throw new InvalidArgumentError(`Expected one of: ${ALL_KINDS.join(", ")}.`);
  return [...before, kind];
};

export const wholeNumber =
  (least: number, most: number) =>
  (text: string): number => {
    const number = Number(text);
    if (Number.isInteger(number) && number >= least && number <= most) return number;
    throw new InvalidArgumentError(`Expected an integer from ${least} to ${most}.`);
  };
