import { expect, it } from "vitest";
import { campaignTimeoutMs } from "../../../../vitest.defaults.js";
import { openBackupTarget } from "./backup-targets.js";
import { CERTIFICATE_TARGETS } from "./certificate-targets.js";
import { CONFIG_TARGETS } from "./config-targets.js";
import { openRequestTargets } from "./request-targets.js";
import { type FuzzFigures, RESIDENT_BYTES_MAX, runFuzz } from "./run-fuzz.js";
import { openSyncTarget } from "./sync-target.js";
import { TEXT_TARGETS } from "./text-targets.js";
import { openTokenTarget } from "./token-target.js";
import { WIRE_TARGETS } from "./wire-targets.js";

const environment = process.env;
/** The default number of cases, which is enough for every parser to both accept and reject some inputs. */
const CASES = 20_000;
const cases = Number(environment.CONCORDAT_FUZZ_CASES ?? CASES);
/** Each case derives its input from this seed and its own number, so a campaign selects new cases by their numbers. */
const seed = 1;
const first = Number(environment.CONCORDAT_FUZZ_FIRST ?? 0);

const say = (line: string): void => void process.stdout.write(`${line}\n`);

/** Formats a table with each parser's number of cases, number of accepted inputs and slowest case. */
const table = (figures: readonly FuzzFigures[]): string =>
  figures
    .map(({ name, cases: count, accepted, slowestMs, totalMs }) =>
      [
        name.padEnd(34),
        String(count).padStart(9),
        String(accepted).padStart(9),
        slowestMs.toFixed(1).padStart(7),
        ((totalMs * 1_000) / Math.max(count, 1)).toFixed(1).padStart(9),
      ].join(" "),
    )
    .join("\n");

it("every parser accepts or rejects any input without crashing, hanging or using excessive memory", {
  timeout: campaignTimeoutMs(environment.CONCORDAT_FUZZ_CASES),
}, async () => {
  const opened = [
    ...(await openRequestTargets()),
    await openBackupTarget(),
    await openSyncTarget(),
    await openTokenTarget(),
  ];
  say(`fuzz: ${cases} cases from ${first} on, seed ${seed}`);
  const targets = [...WIRE_TARGETS, ...CERTIFICATE_TARGETS, ...CONFIG_TARGETS, ...TEXT_TARGETS, ...opened];
  const startedAtMs = performance.now();
  const onProgress = (done: number): void => say(`fuzz: ${done} cases, ${process.memoryUsage.rss() >> 20} MiB`);
  const figures = await runFuzz(targets, { seed, cases, first, onProgress });
  say(`${"reader".padEnd(34)}     cases  accepted  slowest ms   mean µs\n${table(figures)}`);
  say(`fuzz: done in ${Math.round((performance.now() - startedAtMs) / 1_000)} s, seed ${seed}`);
  if (cases < CASES) return;
  // Every parser must accept some inputs. If it rejects them all, its generator exercises very little of the parser.
  for (const { name, accepted, cases: count } of figures) {
    expect(accepted, `${name}: accepted`).toBeGreaterThan(0);
    expect(count - accepted, `${name}: refused`).toBeGreaterThan(0);
  }
  expect(process.memoryUsage.rss()).toBeLessThan(RESIDENT_BYTES_MAX);
});
