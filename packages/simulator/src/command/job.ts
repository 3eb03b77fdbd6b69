import { pathToFileURL } from "node:url";
import type { SimulationOptions, SimulationOutcome } from "../simulate.js";
import type { CommandOptions } from "./options.js";

/** A seed together with the options for running it. */
export type Job = Pick<
  CommandOptions,
  "steps" | "nodes" | "scenario" | "with" | "only" | "sites" | "faultySite" | "resumes" | "compares" | "corrupt"
> & {
  readonly seed: number;
};

/** The probability of each fault class given with `--only`. It yields about five faults per run. */
const ALONE_PROBABILITY = 0.05;

export type JobResult =
  | { readonly kind: "outcome"; readonly outcome: JobOutcome }
  /** The worker process failed. */
  | { readonly kind: "broken"; readonly seed: number; readonly message: string };

/** The outcome of a job, with its duration. */
export type JobOutcome = SimulationOutcome & { readonly elapsedMs: number };

export const optionsOf = async ({
  seed,
  steps,
  nodes,
  scenario,
  with: alsoFaults,
  only,
  sites,
  faultySite,
  resumes,
  compares,
  corrupt,
}: Job): Promise<SimulationOptions> => ({
  ...(scenario === undefined ? {} : await loadScenario(scenario)),
  seed,
  steps,
  alsoFaults,
  sites,
  faultySite,
  resumes,
  compares,
  corrupt,
  ...(only.length === 0 ? {} : { faults: Object.fromEntries(only.map((kind) => [kind, ALONE_PROBABILITY])) }),
  ...(nodes === undefined ? {} : { nodes }),
});

const loadScenario = async (path: string): Promise<Partial<SimulationOptions>> => {
  const module = (await import(pathToFileURL(path).href)) as { readonly scenario?: Partial<SimulationOptions> };
  if (typeof module.scenario === "object") return module.scenario;
  throw new TypeError(`${path} does not export an object named "scenario".`);
};
