/**
 * A chain of shops sells while faults overlap, and while an operator follows the manual. Every node is a process that
 * runs the built package.
 *
 *     hub-lmdb ───── hub-postgres ── PostgreSQL
 *        │                │
 *     shop-7           shop-8
 *     (a daemon)       (an application with `sharedReplica`)
 *
 * Each node has tablets, which get their tokens from `oidc-provider`, and a writer that uses the HTTP API. Afterwards,
 * every copy of the data must equal a plain ledger. `npm run campaign` lists the options.
 */
import { mkdtemp, readFile, rename, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type PostgresServer, startPostgres } from "@concordat/storage-postgres/testing";
import { afterAll, it } from "vitest";
import { audit } from "./audit.js";
import { Chain } from "./chain.js";
import { finishDrill } from "./drill.js";
import { buildNextShop, installCurrent } from "./installation.js";
import { signIn, startIssuer, type Tokens } from "./issuer.js";
import { CLERKS, openChain } from "./open-chain.js";
import { createDrillPlan, createPlan, type Plan } from "./plan.js";
import { WAL_ARCHIVING } from "./procedures.js";
import { runSoak } from "./soak.js";
import type { Tablet } from "./tablet.js";
import { Timeline } from "./timeline.js";
import { runTradingDay } from "./trading-day.js";

const option = (name: string): string | undefined => process.env[`CONCORDAT_CHAOS_${name}`];

const isSoak = option("SOAK") === "true";
const isDrill = option("DRILL") === "true";
const durationMs = 1_000 * Number(option("SECONDS") ?? (isSoak ? 1_200 : isDrill ? 10 : 90));
const seeds = Array.from({ length: Number(option("RUNS") ?? 1) }, (_, run) => Number(option("SEED") ?? 1) + run);
const isDefaultRun = !isSoak && option("SEED") === undefined && option("RUNS") === undefined;
const procedures = option("PROCEDURES") ?? (isDefaultRun ? "all" : undefined);
/** The time for the setup, for procedures that overrun, and for the audit, on a busy machine. */
const OVERTIME_MS = 1_800_000;

const say = (line: string): void => void process.stdout.write(`${line}\n`);

/** The runs of one process share a build. */
const nextProject = join(tmpdir(), `concordat-next-shop-${process.pid}`);
let nextShop: Promise<string> | undefined;
afterAll(() => rm(nextProject, { recursive: true, force: true }));

it.for(seeds)(
  "seed %i: every copy of the sales agrees with the ledger",
  { timeout: durationMs + OVERTIME_MS },
  async (seed, { onTestFinished, skip }) => {
    const choices = { isSoak, procedures, faults: option("FAULTS") };
    const plan = isDrill ? createDrillPlan(seed, choices) : createPlan(seed, choices);
    const postgres =
      process.platform === "linux" && (await startPostgres({ fsync: false, moreSettings: WAL_ARCHIVING }));
    if (!postgres) {
      const message = "The chain of shops needs Linux and PostgreSQL. Run: apt-get install postgresql";
      if (process.env.CI === "true") throw new Error(message);
      return skip(message);
    }
    onTestFinished(() => postgres.stop());
    const chain = await createChain(seed, postgres);
    onTestFinished(async ({ task }) => {
      await chain.close();
      if (task.result?.state !== "fail" || option("MUTANT")) return rm(chain.directory, { recursive: true });
      await rename(postgres.directory, join(chain.directory, "postgres"));
      say(await readFile(chain.timeline.file, "utf8"));
      say(`Seed ${seed} failed: ${task.result.errors?.[0]?.message}\nThe data and the logs are in ${chain.directory}`);
    });
    await Promise.race([run(chain, plan), chain.timeline.failure]);
  },
);

const createChain = async (seed: number, postgres: PostgresServer): Promise<Chain> => {
  const directory = await mkdtemp(join(tmpdir(), `concordat-shops-${seed}-`));
  const current = await installCurrent(directory);
  const issuer = await startIssuer(new Map(CLERKS.map(({ shop, user }) => [user, shop])));
  return new Chain(directory, new Timeline(join(directory, "timeline.log")), current, postgres, issuer);
};

const run = async (chain: Chain, plan: Plan): Promise<void> => {
  const steps = plan.procedures.map(({ name, target }) => `${name} at ${target}`).join(", ") || "no procedures";
  chain.timeline.record(`seed ${plan.seed}: ${steps}, switch_after is ${plan.switchAfterMs} ms`);
  if (plan.usesNext) nextShop ??= buildNextShop(nextProject);
  await openChain(chain, plan, plan.usesNext ? await nextShop : undefined);
  const earlyTokens = new Map<Tablet, Tokens>();
  for (const tablet of chain.tablets) earlyTokens.set(tablet, await signIn(chain.issuer, tablet.settings.name));

  const { faultCount, growths } = isSoak
    ? await runSoak(chain, plan, durationMs)
    : { faultCount: await runTradingDay(chain, plan, durationMs), growths: [] };
  for (const { description } of growths) say(description);

  if (isDrill) await finishDrill(chain);
  await audit(chain, plan, earlyTokens);
  const leaks = growths.filter(({ isLevel }) => !isLevel).map(({ description }) => description);
  if (leaks.length > 0) throw new Error(`A node leaks. ${leaks.join(" ")}`);
  const transactions = chain.sellers.reduce((sum, { transactionCount }) => sum + transactionCount, 0);
  say(
    `Seed ${plan.seed} passed${plan.usesNext ? " with Next.js" : ""}: ${transactions} transactions, ${faultCount} faults, ${chain.backups.length} backups, ${steps}.`,
  );
};
