import type { Measurement } from "../report/measurement.js";

export interface Workload {
  /** The ID that `--only` accepts. */
  readonly id: string;
  /** Whether `--quick` includes this workload. A quick run covers only the operations that users wait for. */
  readonly isInQuickRun?: boolean;
  /** Runs the workload. `entries` overrides the default size, if the workload has one. */
  run(entries?: number): Promise<readonly Measurement[]>;
}

export const text = (count: number): string => count.toLocaleString("en-US");
