import { deepStrictEqual, ok } from "node:assert/strict";
import type { Operation, SyncRequest, SyncResponse } from "@concordat/client/protocol";
import type { SyncRejection } from "../../index.js";
import { type Action, actionIdsIn } from "./actions.js";
import type { Call } from "./cafe.js";
import { callOf, Ledger } from "./ledger.js";

export const describeAction = ({ id, name }: Action): string => `${name} ${id}`;

/** Watches the server's answers, including the lost ones, and checks each commit against the meaning of its actions. */
export class Referee {
  readonly actionsById = new Map<string, Action>();
  /** The result of the operations that the server has committed. */
  readonly committed = new Ledger();
  /** The result that the users have intended with the same actions. */
  readonly #intended = new Ledger();
  readonly #committedNonces = new Set<number>();
  #hasRefused = false;

  constructor(
    fixtures: readonly Call[],
    private readonly tabletCount: number,
  ) {
    for (const ledger of [this.committed, this.#intended]) for (const one of fixtures) ledger.apply(one);
  }

  observeExchange({ writes }: SyncRequest, { last, rejected }: SyncResponse): void {
    for (const { isRetry, nonce, number, operations = [] } of writes) {
      if (operations.length === 0 || this.#committedNonces.has(nonce)) continue;
      const actions = this.#actionsIn(operations);
      if (number <= last) {
        this.#committedNonces.add(nonce);
        this.#observeCommit(actions, operations.map(callOf));
      } else if (rejected && number === last + 1) {
        // Only the server can tell whether the entry that a transaction in doubt uses has arrived from elsewhere.
        if (!isRetry || rejected.code !== "entry_not_found") expectBasesApplied(actions);
        const mayConflict = this.tabletCount > 1 || this.#hasRefused;
        ok(mayConflict || rejected.code !== "version_mismatch", "No bystander: a lone tablet conflicts with itself.");
        this.#observeRefusal(actions);
      }
    }
  }

  observeUpload(action: Action, isAccepted: boolean): void {
    if (!isAccepted) this.#observeRefusal([action]);
    else if (action.fate !== "applied") this.#observeCommit([action], action.calls);
  }

  checkReports(reports: readonly SyncRejection[]): void {
    const reported = reports.map(({ id, writes }) => ({
      id,
      actions: this.#actionsIn(writes as readonly Operation[]),
    }));
    for (const action of [...this.actionsById.values()].filter(({ isUpload }) => !isUpload)) {
      const { size } = new Set(reported.flatMap(({ actions, id }) => (actions.includes(action) ? id : [])));
      ok(size >= action.timesListed, `Reports: the server has missed a rejection of ${describeAction(action)}.`);
      ok(size <= action.timesQueued, `Reports: a rejection of ${describeAction(action)} has several IDs.`);
    }
    for (const action of [...this.actionsById.values()].filter(({ isUpload, wasRefused }) => isUpload && wasRefused))
      ok(
        reports.some(({ entry, writes }) => writes.length === 0 && entry === action.subject),
        "Reports: the server has missed an upload.",
      );
  }

  #observeCommit(actions: readonly Action[], calls: readonly Call[]): void {
    const label = actions.map(describeAction).join(" and ");
    const totals = this.committed.totals();
    for (const one of calls) this.committed.apply(one);
    deepStrictEqual(this.committed.totals(), totals, `Balanced books: ${label} changes the totals.`);
    expectBasesApplied(actions);
    for (const action of actions) {
      ok(action.fate === "queued", `One fate: ${describeAction(action)} is applied, but was ${action.fate}.`);
      action.fate = "applied";
      for (const one of action.calls)
        this.#intended.apply(action.isTrimmed ? { ...one, values: { marks: one.values.marks } } : one);
    }
    deepStrictEqual(
      this.committed.entries,
      this.#intended.entries,
      `Retry and discard: ${label} has another effect than intended.`,
    );
  }

  #observeRefusal(actions: readonly Action[]): void {
    this.#hasRefused = true;
    for (const action of actions) action.wasRefused = true;
  }

  /** Returns the actions of a transaction, in the order in which they were last queued. */
  #actionsIn(operations: readonly Operation[]): Action[] {
    const ids = operations.flatMap((one) => actionIdsIn(callOf(one).values));
    return [...this.actionsById.values()].filter(({ id }) => ids.includes(id));
  }
}

const expectBasesApplied = (actions: readonly Action[]): void => {
  for (const action of actions)
    for (const base of action.bases)
      ok(
        base.fate === "applied" || actions.includes(base),
        `No orphan: ${describeAction(action)} reaches the server without ${describeAction(base)}.`,
      );
};
