// The command behind the campaign `counters`. See src/testing/counters/README.md.
import { parseArgs } from "node:util";
import { runSeed } from "../src/testing/counters/run-seed.js";

const print = (line: string): void => void process.stdout.write(`${line}\n`);

const text = { type: "string" } as const;
const { values } = parseArgs({ options: { first: text, seeds: text, seed: text } });
const first = Number(values.seed ?? values.first ?? 1);
const count = Number(values.seeds ?? 1);

const failed = new Set<number>();
for (let seed = first; seed < first + count; seed += 1) {
  const report = await runSeed(seed);
  if (report !== undefined) {
    failed.add(seed);
    print(values.seed === undefined ? report.slice(report.indexOf(`Seed ${seed}`)) : report);
  }
  if ((seed - first + 1) % 100 === 0) print(`${seed - first + 1} seeds are done.`);
}

print(`${failed.size} of ${count} seeds failed, from seed ${first} on.`);
process.exit(failed.size === 0 ? 0 : 1);
