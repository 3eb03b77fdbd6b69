// The command behind the campaign `large-sets`. See src/testing/large-sets/README.md.
import { parseArgs } from "node:util";
import { compareHistory } from "../src/testing/large-sets/compare-history.js";

const print = (line: string): void => void process.stdout.write(`${line}\n`);

const text = { type: "string" } as const;
const { values } = parseArgs({ options: { first: text, seeds: text, seed: text } });
const first = Number(values.seed ?? values.first ?? 1);
const count = Number(values.seeds ?? 1);

let failed = 0;
for (let seed = first; seed < first + count; seed += 1) {
  const difference = await compareHistory(seed).catch((error: Error) => error.stack);
  if (difference !== undefined) {
    failed += 1;
    print(`Seed ${seed} failed. Replay it with: npm run campaign large-sets -- --seed ${seed}\n${difference}`);
  }
  if ((seed - first + 1) % 100 === 0) print(`${seed - first + 1} seeds are done.`);
}

print(`${failed} of ${count} seeds failed, from seed ${first} on.`);
process.exit(failed === 0 ? 0 : 1);
