import type { Trial } from "./trial.js";

export interface Requirement {
  /** Stable, because scripts may use it. */
  readonly id: string;
  readonly role: "supplier" | "consumer" | "both";
  /** What the peer does, as a sentence without a subject. */
  readonly sentence: string;
  /** The section of `docs/internals/protocol.md` that states it. */
  readonly section: string;
  /**
   * Takes the trial that `runConformance` makes. @throws Violation if the peer breaks the requirement, NotTested if the
   * test cannot run
   */
  readonly run: (trial: object) => Promise<void>;
}

export type Test = (trial: Trial) => Promise<void>;

/** Makes requirements that one section of `docs/internals/protocol.md` states, of a peer in one role. */
export const requirementsOf =
  (role: Requirement["role"], section: string) =>
  (id: string, sentence: string, run: Test): Requirement => ({
    id,
    role,
    sentence,
    section,
    run: (trial) => run(trial as Trial),
  });

export type Verdict =
  | { readonly outcome: "ok" }
  | { readonly outcome: "failed"; readonly reason: string }
  | { readonly outcome: "not tested"; readonly reason: string };

export type RequirementResult = Pick<Requirement, "id" | "role" | "sentence" | "section"> & Verdict;
