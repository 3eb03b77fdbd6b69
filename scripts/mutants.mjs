import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { createVitest } from "vitest/node";
import { buildMutatedCommand } from "./lib/mutated-command.mjs";

/**
 * Runs mutation tests, which prove that the tests for each guarantee can fail. Each test runs against code with a
 * deliberate bug and must detect it. The bug is injected while the module loads, so no file on disk changes.
 * Each file in `mutants/` lists some mutants. A mutant's `env` is passed to its test, for example to select a seed.
 * With `isInCommand`, the bug is built into a copy of the command, and the rest of the package must be built already.
 *
 *     npm run campaign mutants                   runs all mutants
 *     npm run campaign mutants -- purge          runs those with this word in their guarantee, name, suite or test
 *     npm run campaign mutants -- --skip purge   runs the others
 *     npm run campaign mutants -- --list         only prints the names
 *     npm run campaign mutants -- --stale        only checks that each mutant still matches its code and its test
 */
const root = new URL("..", import.meta.url);
const path = (relative) => fileURLToPath(new URL(relative, root));
const packageOf = (file) => file.split("/").slice(0, 2).join("/");
const say = (line) => process.stdout.write(`${line}\n`);

const mutants = [];
for (const list of readdirSync(path("scripts/mutants")).filter((name) => name.endsWith(".mjs")))
  mutants.push(...(await import(`./mutants/${list}`)).mutants);

const isStale = ({ name, file, find, suite, test }) => {
  if (!readFileSync(path(suite), "utf8").includes(test)) {
    say(`Stale mutant "${name}": ${suite} has no test named "${test}". Update it in scripts/mutants.`);
    return true;
  }
  const places = readFileSync(path(file), "utf8").split(find).length - 1;
  if (places !== 1)
    say(`Stale mutant "${name}": its text occurs ${places} times in ${file}, but must occur exactly once.`);
  return places !== 1;
};

/** Returns a failure's assertion. For a property, it adds the `FC_PATH` with which a mutant can start at that case. */
const summarize = (message) => {
  // fast-check prints the assertion after the counterexample.
  const assertion = /^\s*(?:Got )?(\w*Error: .*)$/m.exec(message)?.[1] ?? message.split("\n")[0];
  const failedCase = /\bpath: "(\d+)/.exec(message)?.[1];
  return failedCase === undefined ? assertion : `${assertion} (FC_PATH=${failedCase})`;
};

/** Returns the assertion that failed because of the mutant, or `undefined` if the test passed. */
const failureWith = async ({ suite, test, file, find, replace, env, isInCommand }) => {
  const command = isInCommand && { CONCORDAT_CHAOS_MUTANT: await buildMutatedCommand({ file, find, replace }) };
  const isMutated = (id) => id.split("?")[0] === path(file);
  const mistake = {
    name: "mistake",
    enforce: "pre",
    // The mutants share the compiled code of every file except the mutated file.
    configureVitest: ({ defineCacheKeyGenerator }) =>
      defineCacheKeyGenerator(({ id }) => (isMutated(id) ? false : undefined)),
    transform: (code, id) => (isMutated(id) ? { code: code.replace(find, () => replace), map: null } : undefined),
  };
  const vitest = await createVitest(
    "test",
    {
      root: path(packageOf(suite)),
      watch: false,
      reporters: [{}],
      testNamePattern: `${test}$`,
      env: { CONCORDAT_FIRST_FAILURE: "true", ...env, ...command },
      fsModuleCache: true,
      maxWorkers: 1,
    },
    { logLevel: "silent", plugins: [mistake] },
  );
  try {
    const { testModules } = await vitest.start([path(suite)]);
    const results = testModules.flatMap(({ children }) => [...children.allTests()].map((one) => one.result()));
    const ran = results.filter(({ state }) => state !== "skipped");
    if (ran.length === 0) throw new Error(`${suite} failed to load, or has no test named "${test}".`);
    const error = ran.find(({ state }) => state === "failed")?.errors[0];
    return error && summarize(error.message);
  } finally {
    await vitest.close();
  }
};

const { values: options, positionals: words } = parseArgs({
  options: {
    skip: { type: "string", multiple: true, default: [] },
    list: { type: "boolean" },
    stale: { type: "boolean" },
  },
  allowPositionals: true,
});
const asked = mutants.filter(({ promise, name, suite, test }) => {
  const matches = (word) => `${promise} ${name} ${suite} ${test}`.includes(word);
  return words.every(matches) && !options.skip.some(matches);
});
if (options.list) for (const { name } of asked) say(name);
else if (asked.length === 0 || asked.filter(isStale).length > 0) process.exitCode = 1;
else if (!options.stale) {
  let survivors = 0;
  for (const mutant of asked) {
    const startedAt = performance.now();
    const why = await failureWith(mutant);
    const seconds = Math.round((performance.now() - startedAt) / 1_000);
    // A timeout on a busy machine says nothing about the mutant.
    const isKilled = why && (mutant.symptom?.test(why) ?? !why.startsWith("Test timed out"));
    say(`${isKilled ? "killed  " : "SURVIVED"}  ${mutant.promise}: ${mutant.name} (${seconds} s)`);
    if (why) say(`          ${why}`);
    if (!isKilled) survivors += 1;
  }
  // Override the exit code that vitest set for the expected failures.
  process.exitCode = survivors > 0 ? 1 : 0;
}
