import { cleanUp } from "./clean-up.js";
import type { Requirement, RequirementResult, Verdict } from "./requirement.js";
import { requirements } from "./requirements.js";
import type { RunnerOptions } from "./runner.js";
import { siteRequirements } from "./site/site-requirements.js";
import { type CleanUp, Trial } from "./trial.js";
import { NotTested } from "./violation.js";

/** Options for `runConformance`. */
export interface ConformanceOptions extends RunnerOptions {
  /**
   * The requirements to test, as IDs or ID prefixes such as `merge`. By default, all are tested except those under
   * `site`.
   */
  readonly only?: readonly string[];
  readonly signal?: AbortSignal;
  /** Receives each result as soon as it is known. */
  readonly onResult?: (result: RequirementResult) => void;
}

/** The results of a conformance run. */
export interface ConformanceReport {
  readonly results: readonly RequirementResult[];
  readonly cleanUp: CleanUp;
  /** Whether the peer could be tested in any role. */
  readonly isReached: boolean;
}

/**
 * Tests one peer against the requirements, in order. If `signal` aborts, the remaining requirements are reported as
 * `not tested`, and the runner still deletes its entries.
 *
 * The peer receives entries with new UUIDs, which the runner deletes at the end. About seven new rows remain in the
 * peer's version vector. The last requirement makes the peer request a refresh, which the runner does not answer. After
 * repeated timeouts in one role, the remaining requirements for that role are reported as `not tested`.
 *
 * @example
 * ```ts
 * import { randomBytes } from "node:crypto";
 * import { runConformance, type Wire } from "@concordat/conformance";
 *
 * // `openTlsWire` from "@concordat/conformance/tls" creates a wire to a real peer.
 * export const failedRequirements = async (wire: Wire) => {
 *   const clockMicros = () => Date.now() * 1_000;
 *   const { results } = await runConformance({ wire, clockMicros, randomBytes, waitMs: 30_000 });
 *   return results.filter(({ outcome }) => outcome === "failed");
 * };
 * ```
 */
export const runConformance = async (options: ConformanceOptions): Promise<ConformanceReport> => {
  const { only, signal, onResult } = options;
  const trial = new Trial(options);
  const results: RequirementResult[] = [];
  for (const requirement of [...requirements, ...(only ? siteRequirements : [])].filter(({ id }) =>
    isWanted(id, only),
  )) {
    const { id, role, sentence, section } = requirement;
    const result = { id, role, sentence, section, ...(await verdictOn(requirement, trial, signal)) };
    results.push(result);
    onResult?.(result);
  }
  return {
    results,
    cleanUp: trial.cleanedUp ?? (await cleanUp(trial)),
    isReached: results.some(({ outcome }) => outcome !== "not tested"),
  };
};

const isWanted = (id: string, only: readonly string[] | undefined): boolean =>
  only === undefined || only.some((wanted) => id === wanted || id.startsWith(`${wanted}.`));

const verdictOn = async ({ run }: Requirement, trial: Trial, signal: AbortSignal | undefined): Promise<Verdict> => {
  if (signal?.aborted) return { outcome: "not tested", reason: "interrupted" };
  try {
    await run(trial);
    return { outcome: "ok" };
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    return { outcome: error instanceof NotTested ? "not tested" : "failed", reason };
  }
};
