import { spawnSync } from "node:child_process";
import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { sized } from "../sized.js";
import { openLargeEntry, type Step } from "./large-entry.js";
import { SHAPES } from "./shapes.js";

type Print = (line: string) => void;

const WARM_UP_SIZE = sized(200, 30);

/**
 * Measures each shape in a process of its own, because only a process can be stopped in the middle of a quadratic
 * loop. Returns whether all shapes have finished within `limitSeconds` each.
 */
export const measureAllShapes = (limitSeconds: number, print: Print): boolean => {
  let isComplete = true;
  for (const name of Object.keys(SHAPES)) {
    const command = [process.argv[1] as string, "parts", "--shape", name];
    const { error, status } = spawnSync(process.execPath, command, {
      stdio: "inherit",
      timeout: limitSeconds * 1_000,
      killSignal: "SIGKILL",
    });
    if (error) print(`The next step was stopped, because the shape ${name} took more than ${limitSeconds} s.`);
    isComplete &&= status === 0;
    print("");
  }
  return isComplete;
};

/** Prints a Markdown table with the CPU time of each step at both sizes. A row is printed as soon as it is known. */
export const measureShape = async (name: string, print: Print): Promise<void> => {
  const shape = SHAPES[name];
  if (!shape) throw new RangeError(`Unknown shape "${name}". Use one of ${Object.keys(SHAPES).join(", ")}.`);
  for (const step of await openLargeEntry(shape, WARM_UP_SIZE)) await processorMsOf(step);
  const { sizes = [1_000, 10_000] } = shape;
  const [small = [], large = []] = await Promise.all(
    sizes.map((size) => openLargeEntry(shape, sized(size, WARM_UP_SIZE))),
  );
  print(markdownTable([name, ...sizes.map((size) => `${size.toLocaleString("en-US")} parts`), "Growth"], []));
  for (const [at, step] of small.entries()) {
    const [smallMs, largeMs] = [await processorMsOf(step), await processorMsOf(large[at] as Step)];
    print(
      `| ${step.name} | ${smallMs.toFixed(1)} ms | ${largeMs.toFixed(1)} ms | ${(largeMs / smallMs).toFixed(1)} × |`,
    );
  }
};

const processorMsOf = async ({ prepare, rounds = 1, run }: Step): Promise<number> => {
  await prepare?.();
  const times: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    const before = process.cpuUsage();
    await run();
    const { system, user } = process.cpuUsage(before);
    times.push((system + user) / 1_000);
  }
  return median(times);
};
