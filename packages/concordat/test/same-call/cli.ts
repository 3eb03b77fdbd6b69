// The command behind the campaign `same-call`. See the README.
import { parseArgs } from "node:util";
import { runSeed } from "./run-seed.js";

const print = (line: string): void => void process.stdout.write(`${line}\n`);

const text = { type: "string" } as const;
const { values } = parseArgs({ options: { first: text, seeds: text, seed: text } });
const first = Number(values.seed ?? values.first ?? 1);
const count = Number(values.seeds ?? 1);

const seedsByTopic = new Map<string, number[]>();
const corrections = new Map<string, number>();
const onCorrection = (name: string): unknown => corrections.set(name, (corrections.get(name) ?? 0) + 1);
for (let seed = first; seed < first + count; seed += 1) {
  for (const { report, topic, trace } of await runSeed(seed, { onCorrection })) {
    seedsByTopic.set(topic, [...(seedsByTopic.get(topic) ?? []), seed]);
    if (values.seed !== undefined) print(`\n${trace()}`);
    print(report);
  }
  if ((seed - first + 1) % 100 === 0) print(`${seed - first + 1} seeds are done.`);
}

for (const [name, times] of corrections) print(`${String(times).padStart(6)}  intended: ${name}`);
for (const [topic, seeds] of [...seedsByTopic].sort()) print(`${String(seeds.length).padStart(6)}  ${topic}`);
const failed = new Set([...seedsByTopic.values()].flat()).size;
const { system, user } = process.cpuUsage();
const cpuSeconds = ((system + user) / 1e6 / count).toFixed(2);
print(`${failed} of ${count} seeds failed, from seed ${first} on. A seed took ${cpuSeconds} s of CPU time.`);
process.exit(failed === 0 ? 0 : 1);
