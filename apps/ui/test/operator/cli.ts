// The command behind the campaign `operator`. See the README.
import { parseArgs } from "node:util";
import { runSeed } from "./run-seed.js";

const print = (line: string): void => void process.stdout.write(`${line}\n`);

const text = { type: "string" } as const;
const { values } = parseArgs({ options: { first: text, seeds: text, seed: text } });
const [first, count] = [Number(values.seed ?? values.first ?? 1), Number(values.seeds ?? 1)];

let failed = 0;
for (let seed = first; seed < first + count; seed += 1) {
  const reports = await runSeed(seed, values.seed === undefined ? undefined : (line) => print(line()));
  for (const report of reports) print(report);
  if (reports.length > 0) failed += 1;
  if ((seed - first + 1) % 100 === 0) print(`${seed - first + 1} seeds are done.`);
}
print(`${failed} of ${count} seeds failed, from seed ${first} on.`);
process.exit(failed === 0 ? 0 : 1);
