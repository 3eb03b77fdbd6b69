import { execFile } from "node:child_process";
import { promisify } from "node:util";
import type { Examination, Finding } from "@concordat/cli/testing";
import type { Step } from "@concordat/http-api/json";
import { expect } from "vitest";
import type { Chain } from "./chain.js";
import type { ChainNode } from "./chain-node.js";
import { acceptWaitingWrites } from "./procedures.js";

/** The test's proxies and its PostgreSQL server cause these findings, before and after any restore. */
const isOfTheTestBed = ({ about, code }: Finding): boolean =>
  code === "origin-elsewhere" || (code === "checksums-off" && about === "storage");

const WAITS_FOR_DEVICES = /^let every user of every device sync/;

/**
 * Runs `doctor` on a node, follows every remedy that it prints, and returns the findings. While the devices are
 * offline, a remedy is postponed only if it says to wait for them.
 */
export const followDoctor = async (
  chain: Chain,
  node: ChainNode,
  devices: "offline" | "synced",
): Promise<Finding[]> => {
  const examination: Examination = JSON.parse((await node.attempt("doctor", "--json")).stdout);
  const findings = examination.findings.filter((finding) => !isOfTheTestBed(finding));
  for (const finding of findings) {
    const { code, remedies = [], remedy } = finding;
    chain.timeline.record(`  ${node.name} reports ${code}: ${remedy}`);
    const { steps = [] } = remedies.find(({ when }) => when === "if you want the entries back") ?? remedies[0] ?? {};
    if (devices === "offline" && WAITS_FOR_DEVICES.test(steps[0]?.words ?? "")) continue;
    for (const step of steps) await followStep(chain, node, finding, step);
  }
  return findings;
};

const followStep = async (chain: Chain, node: ChainNode, { code }: Finding, step: Step): Promise<unknown> => {
  const { act, argv = [], on, words = "" } = step;
  // The drill ends its own outages.
  if (act === "wait" || act === "make-reachable") return undefined;
  const target = on === undefined ? node : chain.nodes.find(({ name, origin }) => on === name || on === origin);
  if (act === "run" && target) return runPrinted(target, argv);
  // The operator also runs `doctor` at every shop.
  if (code === "site-trouble") return undefined;
  if (code === "conflicts-waiting") return acceptWaitingWrites(node);
  if (code === "writes-lost" && WAITS_FOR_DEVICES.test(words)) return expectOnlyDiscardedWrites(node);
  if (code === "bridge-standby") return chain.postgres.query(String(/(?<=run: ).*/.exec(words)));
  if (code === "bridge-rows-rejected") return recordRowsSetAside(chain);
  throw new Error(`The drill cannot follow this remedy for ${code} on ${node.name}: ${JSON.stringify(step)}`);
};

const runPrinted = (node: ChainNode, [program = "", ...args]: readonly string[]): Promise<unknown> => {
  if (program !== "concordat") return promisify(execFile)(program, args, { cwd: node.settings.directory });
  // The exit code of `doctor` only says whether it has findings.
  return args[0] === "doctor" ? node.attempt(...args) : node.run(...args);
};

/** The drill enters no write again, so a gap or a write of unknown order must fail the run. */
const expectOnlyDiscardedWrites = async ({ admin, name }: ChainNode): Promise<void> => {
  const { losses = [] } = await admin.status();
  const others = losses.filter(({ gaps, unorderedWrites }) => gaps || unorderedWrites);
  expect(others, `the losses of ${name} that the devices cannot repair`).toEqual([]);
};

/**
 * The errors say to decide only on the rows that remain after every device has synced. Every lost write of a drill
 * returns, so no row may remain, and a decision would hide a bridge that fails to notice the return.
 */
const recordRowsSetAside = async ({ postgres, timeline }: Chain): Promise<void> => {
  for (const { error, kind, uuid } of await postgres.query("select uuid, kind, error from bridge.bridge_rejected"))
    timeline.record(`  the bridge has set the ${kind} ${uuid} aside: ${String(error).slice(0, 80)}`);
};
