// `npm run campaign NAME` runs a test with many seeds, or at its full size. Without a name, it lists the campaigns.
import { spawnSync } from "node:child_process";
import { CAMPAIGNS } from "./campaigns/campaign-table.mjs";
import { planCampaign } from "./campaigns/plan-campaign.mjs";
import { buildAll, buildPackages, install } from "./lib/build.mjs";
import { pnpm } from "./lib/pnpm.mjs";
import { exitWithUsage } from "./lib/usage.mjs";

const rows = Object.entries(CAMPAIGNS).map(([name, { about, count = "", options = {} }]) => {
  const flags = Object.keys(options).map((option) => ` [--${option}]`);
  return `  ${name.padEnd(14)}${`${count}`.padStart(8)}  ${about}${flags.join("")}`;
});

const USAGE = `Usage: npm run campaign NAME -- [options]

  --first SEED     Start with this seed. The default is 1.
  --count COUNT    Run this many seeds or cases. The list below has the defaults.
  --seed SEED      Replay one seed.

${rows.join("\n")}`;

const parseCommandLine = () => {
  try {
    return planCampaign(process.argv.slice(2));
  } catch (error) {
    return exitWithUsage(`${error.message}\n\n${USAGE}`);
  }
};

const { builds, env, script, tests } = parseCommandLine();
install([]);
if (builds === undefined) buildAll();
else if (builds.length > 0) buildPackages(builds);
Object.assign(process.env, env);

if (script) {
  const { status } = spawnSync(process.execPath, script, { cwd: new URL("..", import.meta.url), stdio: "inherit" });
  process.exitCode = status ?? 1;
} else {
  const [filter, ...args] = tests;
  pnpm("--filter", filter, "--workspace-concurrency=1", "exec", "vitest", "run", "--no-isolate", ...args);
}
