import type { Times } from "./take-turns.js";

/** Formats the first contestant's time, and its ratio to each other contestant. */
export const cellsOf = (runs: readonly (readonly Times[])[], window: keyof Times): string[] => {
  const timesOf = (contestant: number): number[] => runs.map((run) => Number(run[contestant]?.[window]));
  const ours = timesOf(0);
  const ratiosTo = (contestant: number): number[] => timesOf(contestant).map((time, run) => Number(ours[run]) / time);
  const others = (runs[0] ?? []).slice(1).map((_, at) => formatRange(ratiosTo(at + 1), 2));
  return [`${formatRange(ours, 0)} µs`, ...others];
};

/** Formats the lowest and the highest of the values that several runs have measured. */
const formatRange = (values: readonly number[], digits: number): string => {
  const format = (value: number): string =>
    value.toLocaleString("en-US", { minimumFractionDigits: digits, maximumFractionDigits: digits });
  return [...new Set([Math.min(...values), Math.max(...values)].map(format))].join(" to ");
};
