import type { Log } from "concordat";

export const print = (line: string): void => void process.stdout.write(`${line}\n`);

const printProblem = (event: string, message: string): void => void process.stderr.write(`${event}: ${message}\n`);

/** Prints warnings and errors. Replace it with your own logger. */
export const log: Log = { debug: () => {}, info: () => {}, warn: printProblem, error: printProblem };
