// The command behind the campaign `ordinary-devices`. See src/testing/outbox/README.md.
import { parseArgs } from "node:util";
import { DrawCounts } from "../src/testing/outbox/ordinary/draw-counts.js";
import { runSeed, shrinkSeed } from "../src/testing/outbox/ordinary/run-seed.js";

/** A shorter campaign may miss a rare method by chance. */
const COUNTED_SEEDS_MIN = 200;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

const text = { type: "string" } as const;
const { values } = parseArgs({ options: { first: text, seeds: text, seed: text } });
const first = Number(values.seed ?? values.first ?? 1);
const count = Number(values.seeds ?? 1);
const isReplay = values.seed !== undefined;

const counts = new DrawCounts();
let failures = 0;
for (let seed = first; seed < first + count; seed += 1) {
  const outcome = await (isReplay ? shrinkSeed(seed) : runSeed(seed));
  if (outcome.kind === "passed") counts.add(outcome.actions);
  else {
    failures += 1;
    print(`Seed ${seed} fails. ${isReplay ? outcome.report : outcome.report.split("\n", 1)}`);
  }
  if ((seed - first + 1) % 500 === 0) print(`${seed - first + 1} seeds are done.`);
}

const isCounted = count >= COUNTED_SEEDS_MIN;
const gaps = isCounted ? counts.findGaps() : [];
if (isCounted) print(counts.describe().join("\n"));
for (const name of gaps) print(`${name} has not met both a rejection and a network fault. Draw it more often.`);
print(`${failures} of ${count} seeds failed, from seed ${first} on.`);
process.exit(failures + gaps.length === 0 ? 0 : 1);
