import { type Remote, startSubject } from "../subject/start-subject.js";
import type { Subjects } from "../subject/subject-process.js";

type Hub = Remote<Subjects["large-hub"]>;
export type Print = (line: string) => void;

/** Starts the process of a large hub, with a heap of 1 GiB. */
export const startHub = (...nodeOptions: string[]): Hub =>
  startSubject("large-hub", ["--max-old-space-size=1024", ...nodeOptions]);

/** Returns the table cells for `work`. The rows and the CPU time include any background work that follows. */
export const costOf = async (hub: Hub, work: () => Promise<unknown>): Promise<string> => {
  await hub.rest();
  const before = await hub.sample();
  const startedAtMs = performance.now();
  await work();
  const elapsedMs = performance.now() - startedAtMs;
  await hub.rest();
  const { heapBytes, processorMs, rows } = await hub.sample();
  const times = [processorMs - before.processorMs, elapsedMs].map((ms) => `${(ms / 1_000).toFixed(2)} s`);
  return [numberText(rows - before.rows), ...times, `${Math.round(heapBytes / 2 ** 20)} MiB`].join(" | ");
};

export const numberText = (value: number): string => value.toLocaleString("en-US");
