import type { Trial } from "./trial.js";

/** One testable rule of the replication protocol. */
export interface Requirement {
  /** A stable identifier that scripts can rely on. */
  readonly id: string;
  readonly role: "supplier" | "consumer" | "both";
  /** The behavior required of the peer, as a sentence without a subject. */
  readonly sentence: string;
  /** The section of the protocol specification that states the requirement. */
  readonly section: string;
  /**
   * Tests the requirement, using the `Trial` that `runConformance` creates. Throws a `Violation` if the peer violates
   * the requirement, and `NotTested` if the test cannot run.
   */
  readonly run: (trial: object) => Promise<void>;
}

export type Test = (trial: Trial) => Promise<void>;

/** Returns a function that defines requirements for one role and one section of the protocol specification. */
export const requirementsOf =
  (role: Requirement["role"], section: string) =>
  (id: string, sentence: string, run: Test): Requirement => ({
    id,
    role,
    sentence,
    section,
    run: (trial) => run(trial as Trial),
  });

/** The outcome of testing a requirement. It includes a reason unless the test passed. */
export type Verdict =
  | { readonly outcome: "ok" }
  | { readonly outcome: "failed"; readonly reason: string }
  | { readonly outcome: "not tested"; readonly reason: string };

/** A requirement together with the outcome of testing it. */
export type RequirementResult = Pick<Requirement, "id" | "role" | "sentence" | "section"> & Verdict;
