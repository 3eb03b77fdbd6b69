import type { Uuid } from "@concordat/crdt";
import { ReplicaError } from "../api/replica-error.js";
import { COMMIT_STEPS, type CommitStep, type CountFindings, expectNoFinding } from "../batch/commit-step.js";
import type { FamilyTransaction } from "./family-writes.js";

/** Collects the reasons why the entries of a transaction cannot be written. */
export class Problems {
  #count = 0;

  /** @param onProblem gets each problem, and may throw. `rival` is the entry that has the same unique value. */
  constructor(private readonly onProblem: (uuid: Uuid, error: ReplicaError, rival?: Uuid) => void) {}

  readonly count: CountFindings = () => this.#count;

  add(uuid: Uuid, error: ReplicaError, rival?: Uuid): void {
    this.#count += 1;
    this.onProblem(uuid, error, rival);
  }

  /** Adds the error that a check of one entry has thrown. Any error other than a `ReplicaError` is thrown again. */
  addThrown(uuid: Uuid, error: unknown): void {
    if (!(error instanceof ReplicaError)) throw error;
    this.add(uuid, error);
  }
}

/** Passes the written entries that concern `step` to `work`, if any. Returns a promise only if `work` does. */
export const runEntryStep = (
  step: CommitStep,
  { changes, written }: FamilyTransaction,
  countFindings: CountFindings,
  work: (uuids: readonly Uuid[]) => Promise<void> | undefined,
): Promise<void> | undefined => {
  const isAsserting = COMMIT_STEPS.mode === "assert";
  if (!(changes.all & step.concerns) && !isAsserting) return undefined;
  const concerned: Uuid[] = [];
  const skipped: Uuid[] = [];
  for (const uuid of written.keys())
    if ((changes.byEntry.get(uuid) as number) & step.concerns) concerned.push(uuid);
    else if (isAsserting) skipped.push(uuid);
  const running = concerned.length > 0 ? work(concerned) : undefined;
  if (skipped.length === 0) return running;
  const check = (): Promise<void> | undefined => expectNoFinding(step, countFindings, () => work(skipped));
  return running ? running.then(check) : check();
};
