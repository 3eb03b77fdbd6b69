// `npm run test:release -- first-run` pastes a newcomer's first commands into zsh, in a fresh clone of the last commit.
// It needs Linux, git, zsh and `script`.
//
//     node scripts/test-first-run.mjs                     runs every step in every environment
//     node scripts/test-first-run.mjs mac linux           runs in the named environments
//     node scripts/test-first-run.mjs --step start        runs only this step, and may be repeated
//     node scripts/test-first-run.mjs --commit 861bdbacd  tests another commit
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createMachine, ENVIRONMENTS } from "./first-run/machine.mjs";
import { STEPS } from "./first-run/steps.mjs";
import { exitWithUsage, parseNames } from "./lib/usage.mjs";

const LOGS = join(import.meta.dirname, "../node_modules/.cache/first-run");
const FAILURE_LINES_MAX = 60;
/** The lines of `npm test` that would only bury a failure. */
const PROGRESS = /^(passed |SKIPPED in |\[\d+\/\d+\] )/;

const { values, names } = parseNames("environment", Object.keys(ENVIRONMENTS), {
  step: { type: "string", multiple: true, default: Object.keys(STEPS) },
  commit: { type: "string", default: "HEAD" },
});
for (const step of values.step.filter((name) => !Object.hasOwn(STEPS, name)))
  exitWithUsage(`Unknown step "${step}". Choose from: ${Object.keys(STEPS).join(", ")}`);

// Exiting removes the machine's folder, and ends its terminal.
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(1));
mkdirSync(LOGS, { recursive: true });

/** @type {string[]} */
const failed = [];
for (const name of names.length > 0 ? names : Object.keys(ENVIRONMENTS)) {
  const machine = createMachine(ENVIRONMENTS[name], values.commit);
  process.stdout.write(`${name}: ${machine.description}\n`);
  for (const step of values.step) {
    const startedAtMs = performance.now();
    machine.reset();
    const failure = await STEPS[step](machine).catch((error) => error);
    const log = join(LOGS, `${name}-${step}.log`);
    writeFileSync(log, machine.transcript());
    const seconds = Math.round((performance.now() - startedAtMs) / 1_000);
    process.stdout.write(`${failure ? "FAILED" : "passed"} ${name}, ${step} (${seconds} s)\n`);
    if (!failure) continue;
    const lines = machine.transcript().split("\n");
    const lastLines = lines
      .filter((line) => !PROGRESS.test(line))
      .slice(-FAILURE_LINES_MAX)
      .join("\n");
    process.stdout.write(`${lastLines}\n${failure.message}\nThe whole output is in ${log}\n\n`);
    failed.push(`node scripts/test-first-run.mjs ${name} --step ${step} --commit ${values.commit}`);
  }
  machine.remove();
}
if (failed.length > 0) process.stdout.write(`To repeat the failed steps:\n${failed.join("\n")}\n`);
process.exitCode = failed.length > 0 ? 1 : 0;
