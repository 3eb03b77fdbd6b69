import { SUITES } from "./suite-rules.mjs";

/**
 * The parts of `npm run test:release`. Each part is a file in `scripts`, followed by its arguments.
 *
 * @type {Record<string, string[]>}
 */
export const RELEASE_PARTS = {
  ...Object.fromEntries(SUITES.map((suite) => [suite, ["test.mjs", suite]])),
  counts: ["counts.mjs"],
  // A class of faults counts as tested if an eighth of the seeds trigger it.
  "simulator-seeds": ["campaign.mjs", "simulator", "--count", "200", "--each-fault", "25"],
  "application-seeds": ["campaign.mjs", "application", "--count", "100"],
  "strict-seeds": ["campaign.mjs", "strict", "--count", "30"],
  "moves-seeds": ["campaign.mjs", "moves", "--count", "30"],
  "moves-without-sites-seeds": ["campaign.mjs", "moves-without-sites", "--count", "30"],
  "ordinary-devices-seeds": ["campaign.mjs", "ordinary-devices", "--count", "500"],
  "hostile-devices-seeds": ["campaign.mjs", "hostile-devices", "--count", "500"],
  "same-call-seeds": ["campaign.mjs", "same-call", "--count", "200"],
  "operator-seeds": ["campaign.mjs", "operator", "--count", "200"],
  "starter-seeds": ["campaign.mjs", "starter", "--count", "100"],
  "drill-seeds": ["campaign.mjs", "drill", "--count", "2"],
  sizes: ["campaign.mjs", "sizes"],
  mutants: ["campaign.mjs", "mutants"],
  installations: ["test-install.mjs"],
  "first-run": ["test-first-run.mjs"],
  platforms: ["test-platforms.mjs"],
};
