import { sized } from "../sized.js";
import type { Remote } from "../subject/start-subject.js";
import type * as CurrentWork from "./current-work.js";

export type Contestant = Remote<Pick<typeof CurrentWork, "prepare" | "run" | "settle">>;

/** The numbers of calls in the three windows of a measurement, and in one turn. Each window consists of whole turns. */
export type Windows = Readonly<Record<"cold" | "turn" | "warm" | "warmUp", number>>;

/** The microseconds of CPU time per call, in the first window and in the last. */
export type Times = Readonly<Record<"cold" | "warm", number>>;

/** Measures the current work of several processes. They take turns, so that background load affects them all. */
export const takeTurns = async (contestants: readonly Contestant[], windows: Windows): Promise<Times[]> => {
  const turn = sized(windows.turn, Math.min(windows.turn, 2));
  const settle = (): Promise<number[]> => Promise.all(contestants.map((one) => one.settle()));
  const measure = async (calls: number): Promise<number[]> => {
    for (const one of contestants) await one.prepare(calls);
    const before = await settle();
    for (let done = 0; done < calls; done += turn)
      for (const one of (done / turn) % 2 ? contestants.toReversed() : contestants) await one.run(turn);
    return (await settle()).map((ms, at) => (1_000 * (ms - Number(before[at]))) / calls);
  };
  const cold = await measure(sized(windows.cold, turn));
  if (sized(windows.warmUp, 0) > 0) await measure(windows.warmUp);
  const warm = await measure(sized(windows.warm, turn));
  return cold.map((_, at) => ({ cold: Number(cold[at]), warm: Number(warm[at]) }));
};

/** V8 collects garbage in a process that has waited for some seconds, which would add noise. */
export const CONTESTANT_OPTIONS = ["--no-memory-reducer"];
