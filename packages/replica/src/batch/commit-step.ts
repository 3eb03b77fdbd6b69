import { ReplicaError } from "../api/replica-error.js";
import { readEnvironment } from "../runtime/system-ports.js";
import type { ChangeFlags } from "./change-flags.js";

/** A part of a commit that only some changes need. Code that declares no step runs for every write. */
export interface CommitStep {
  readonly name: string;
  /** The step runs for a write that has at least one of these flags. */
  readonly concerns: ChangeFlags;
}

/**
 * - `skip`: a step runs only for the writes that concern it.
 * - `assert`: the step then also runs for the other writes, and must find nothing.
 * - `all`: every write concerns every step.
 */
export type StepMode = "skip" | "assert" | "all";

interface StepSettings {
  /** It is `undefined` until the first commit reads `CONCORDAT_TEST_COMMIT_STEPS`. */
  mode: StepMode | undefined;
  readonly declared: CommitStep[];
  /** Reports a wrong declaration. A test may expect a transaction to fail, so failing the transaction is not enough. */
  report: (error: Error) => void;
}

/** The settings that tests change. */
export const COMMIT_STEPS: StepSettings = {
  mode: undefined,
  declared: [],
  report: (error) =>
    queueMicrotask(() => {
      throw error;
    }),
};

export const readStepMode = (): StepMode => {
  COMMIT_STEPS.mode ??= readEnvironment("CONCORDAT_TEST_COMMIT_STEPS") === "assert" ? "assert" : "skip";
  return COMMIT_STEPS.mode;
};

/** Declares which changes concern a step. `commit-step.test.ts` plants a wrong declaration in every declared step. */
export const declareStep = <Step extends CommitStep>(step: Step): Step => {
  COMMIT_STEPS.declared.push(step);
  return step;
};

/** Returns a number that grows whenever a step writes or reports anything. */
export type CountFindings = () => number;

/** Runs `work` if `changes` concern `step`. Returns a promise only if `work` does. */
export const runStep = (
  step: CommitStep,
  changes: ChangeFlags,
  countFindings: CountFindings,
  work: () => Promise<void> | undefined,
): Promise<void> | undefined => {
  if (changes & step.concerns) return work();
  return COMMIT_STEPS.mode === "assert" ? expectNoFinding(step, countFindings, work) : undefined;
};

/** The errors with which a step rejects a write. Any other error, such as a failed read, is no finding. */
const REJECTIONS: readonly string[] = ["invalid_change", "entry_invalid", "unique_violation"];

/** Runs a step for writes that do not concern it, and reports the step if it finds anything. */
export const expectNoFinding = (
  step: CommitStep,
  countFindings: CountFindings,
  work: () => Promise<void> | undefined,
): Promise<void> | undefined => {
  const before = countFindings();
  const check = (): undefined => void (countFindings() === before || reportFinding(step));
  const checkError = (error: unknown): never => {
    if (error instanceof ReplicaError && REJECTIONS.includes(error.code)) reportFinding(step, error);
    throw error;
  };
  let running: Promise<void> | undefined;
  try {
    running = work();
  } catch (error) {
    checkError(error);
  }
  return running ? running.then(check, checkError) : check();
};

const reportFinding = ({ name }: CommitStep, cause?: unknown): void =>
  COMMIT_STEPS.report(
    new Error(
      `The commit step "${name}" found something in a write that does not concern it. Correct the step's declaration, or the flags in write-changes.ts.`,
      { cause },
    ),
  );
