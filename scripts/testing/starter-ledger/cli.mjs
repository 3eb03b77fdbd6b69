// Runs consecutive seeds, or replays one seed with its steps.
import { format, parseArgs } from "node:util";
import { runSeed } from "./run-seed.mjs";

const text = { type: "string" };
const {
  seed,
  first = seed ?? "1",
  seeds = "1",
} = parseArgs({ options: { seed: text, first: text, seeds: text } }).values;

const print = (...parts) => process.stdout.write(`${format(...parts)}\n`);

const cpuSeconds = () => Math.round((process.cpuUsage().user + process.cpuUsage().system) / 1e6);

const seedsByStep = new Map();
let failureCount = 0;
for (let current = Number(first); current < Number(first) + Number(seeds); current += 1) {
  const steps = new Set();
  const log = (name, ...details) => {
    steps.add(name);
    if (seed) print(new Date().toISOString().slice(0, 16), name, ...details);
  };
  await runSeed(current, log).catch((error) => {
    failureCount += 1;
    print(`Seed ${current} fails. Replay it with "npm run campaign starter -- --seed ${current}".`);
    print(seed ? error : `  ${error.message.split("\n")[0]}`);
  });
  for (const name of steps) seedsByStep.set(name, (seedsByStep.get(name) ?? 0) + 1);
  if (current % 10 === 0) print(`Seed ${current} has ended, after ${cpuSeconds()} s of CPU time.`);
}

for (const [name, count] of [...seedsByStep].sort()) print(`${String(count).padStart(6)} seeds had ${name}`);
print(`${seeds - failureCount} of ${seeds} seeds pass, in ${cpuSeconds()} s of CPU time.`);
process.exit(failureCount === 0 ? 0 : 1);
