import { type FuzzTarget, INPUT_BYTES_MAX, Violation } from "./fuzz-target.js";
import { Random } from "./random.js";

export interface FuzzOptions {
  readonly seed: number;
  readonly cases: number;
  /** The number of the first case. To replay one case, pass its number together with `cases: 1`. */
  readonly first?: number;
  readonly onProgress?: (done: number) => void;
}

export interface FuzzFigures {
  readonly name: string;
  cases: number;
  accepted: number;
  slowestMs: number;
  totalMs: number;
}

/**
 * The CPU time limit for one case. If a case's elapsed time exceeds the limit, the case is measured again, because the
 * machine may have been busy.
 */
const CASE_MS_MAX = 500;
/** The memory limit of the process while it reads inputs of up to 128 KiB. */
export const RESIDENT_BYTES_MAX = 768 * 2 ** 20;
const MEMORY_EVERY_CASES = 256;
const PROTOTYPES: readonly object[] = [
  Object.prototype,
  Array.prototype,
  Function.prototype,
  String.prototype,
  Map.prototype,
];

/** Runs `cases` cases, each against one target. Throws on the first violation, with the command that replays it. */
export const runFuzz = async (
  targets: readonly FuzzTarget[],
  { seed, cases, first = 0, onProgress }: FuzzOptions,
): Promise<FuzzFigures[]> => {
  const figures = targets.map(({ name }) => ({ name, cases: 0, accepted: 0, slowestMs: 0, totalMs: 0 }));
  const slots = targets.flatMap(({ share }, index) => new Array<number>(share).fill(index));
  const untouched = prototypeNames();
  for (let index = first; index < first + cases; index += 1) {
    const slot = slots[Random.ofCase(seed, index).below(slots.length)] as number;
    const target = targets[slot] as FuzzTarget;
    const figure = figures[slot] as FuzzFigures;
    try {
      const { accepted, tookMs } = await runCase(target, seed, index);
      figure.cases += 1;
      figure.accepted += accepted ? 1 : 0;
      figure.totalMs += tookMs;
      figure.slowestMs = Math.max(figure.slowestMs, tookMs);
      if (prototypeNames() !== untouched) throw new Violation("A built-in prototype was modified.");
      if (index % MEMORY_EVERY_CASES === 0) checkMemory();
    } catch (error) {
      throw new Error(
        `${target.name}, case ${index} of seed ${seed}: ${String(error)} Replay it with: ${replay(index)}`,
        {
          cause: error,
        },
      );
    }
    if ((index + 1) % 100_000 === 0) onProgress?.(index + 1 - first);
  }
  return figures;
};

const replay = (index: number): string => `npm run campaign fuzz -- --seed ${index}`;

const runCase = async (target: FuzzTarget, seed: number, index: number) => {
  const { accepted, tookMs } = await runOnce(target, seed, index);
  if (tookMs <= CASE_MS_MAX) return { accepted, tookMs };
  const before = process.cpuUsage();
  await runOnce(target, seed, index);
  const { user, system } = process.cpuUsage(before);
  const usedMs = (user + system) / 1_000;
  if (usedMs > CASE_MS_MAX) throw new Violation(`The case took ${Math.round(usedMs)} ms of CPU time.`);
  return { accepted, tookMs: usedMs };
};

const runOnce = async (target: FuzzTarget, seed: number, index: number) => {
  const random = Random.ofCase(seed, index);
  // Skip the random number that selected the target.
  random.below(1);
  const input = plain(target.input(random).slice(0, INPUT_BYTES_MAX));
  const startedAtMs = performance.now();
  const reading = readInput(target, input, random);
  // Most targets are synchronous, and awaiting each of them would cost more than the case itself.
  const accepted = typeof reading === "boolean" ? reading : await reading;
  return { accepted, tookMs: performance.now() - startedAtMs };
};

/** Converts a Buffer to a Uint8Array, because parsers must not depend on Buffer. */
const plain = (input: Uint8Array | string): Uint8Array | string =>
  typeof input === "string" ? input : new Uint8Array(input);

const readInput = (target: FuzzTarget, input: Uint8Array | string, random: Random): boolean | Promise<boolean> => {
  try {
    const reading = target.read(input, random);
    return typeof reading === "boolean" ? reading : reading.catch((error: unknown) => refused(target, error));
  } catch (error) {
    return refused(target, error);
  }
};

const refused = (target: FuzzTarget, error: unknown): false => {
  if (target.isRefusal(error)) return false;
  throw error instanceof Error
    ? error
    : new Violation(`The parser threw a value that is not an Error: ${String(error)}`);
};

const prototypeNames = (): number => PROTOTYPES.reduce((sum, prototype) => sum + Reflect.ownKeys(prototype).length, 0);

const checkMemory = (): void => {
  const resident = process.memoryUsage.rss();
  if (resident > RESIDENT_BYTES_MAX) throw new Violation(`The process uses ${resident >> 20} MiB of memory.`);
};
