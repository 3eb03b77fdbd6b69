import { deepStrictEqual, ok } from "node:assert/strict";
import type { Operation, SyncRequest, SyncResponse, Write } from "@concordat/client/protocol";
import type { SyncRejection } from "../../index.js";
import type { TestNode } from "../sync-world.js";
import { type Action, actionIdsIn, describeAction } from "./actions.js";
import type { Call } from "./cafe.js";
import { callOf, Ledger } from "./ledger.js";

/** The circumstances of a history that decide which outcomes are right. */
export interface Circumstances {
  /** Whether somebody other than one tab can write the same values. */
  readonly hasRivals: boolean;
  /** Whether the tablets move between nodes, so that one node can apply an action that another node rejects. */
  readonly roams: boolean;
}

/** Watches the server's answers, including the lost ones, and checks each commit against the meaning of its actions. */
export class Referee {
  readonly actionsById = new Map<string, Action>();
  /** The result of the operations that the server has committed. */
  readonly committed = new Ledger();
  /** The result that the users have intended with the same actions. */
  readonly #intended = new Ledger();
  readonly #committedNonces = new Set<number>();
  /** The nonces of the placeholders that each node has received. Their numbers no longer confirm the originals. */
  readonly #placeholders = new Map<TestNode, Set<number>>();
  #hasRefused = false;

  constructor(
    fixtures: readonly Call[],
    readonly circumstances: Circumstances,
  ) {
    this.observeServerWrite(fixtures);
  }

  observeServerWrite(calls: readonly Call[]): void {
    for (const ledger of [this.committed, this.#intended]) for (const one of calls) ledger.apply(one);
  }

  observePull(to: TestNode, from: TestNode): void {
    for (const nonce of this.#placeholdersOn(from)) this.#placeholdersOn(to).add(nonce);
  }

  observeRequest(node: TestNode, { writes }: SyncRequest): void {
    for (const write of writes)
      if (write.operations && operationsOf(write).length === 0) this.#placeholdersOn(node).add(write.nonce);
  }

  /** @param isLate whether the client has stopped waiting for this response, and may have retried the actions since. */
  observeResponse(node: TestNode, { writes }: SyncRequest, { last, rejected }: SyncResponse, isLate: boolean): void {
    for (const write of writes) {
      const [{ nonce, number }, operations] = [write, operationsOf(write)];
      if (operations.length === 0 || this.#placeholdersOn(node).has(nonce)) continue;
      const actions = this.actionsIn(operations);
      if (number <= last && !this.#committedNonces.has(nonce)) {
        this.#committedNonces.add(nonce);
        this.#observeCommit(actions, operations.map(callOf));
      } else if (rejected && number === last + 1 && !isLate) {
        expectBasesApplied(actions);
        const mayConflict = this.circumstances.hasRivals || this.#hasRefused || actions.some(isOvertaken);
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
      actions: this.actionsIn(writes as readonly Operation[]),
    }));
    for (const action of [...this.actionsById.values()].filter(({ isUpload }) => !isUpload)) {
      const { size } = new Set(reported.flatMap(({ actions, id }) => (actions.includes(action) ? id : [])));
      // A node that receives the original from its partner has no use for the placeholder, which carries the report.
      const mayBeElsewhere = this.circumstances.roams && action.wasInDoubt && isCommitted(action);
      ok(
        size >= action.timesListed || mayBeElsewhere,
        `Reports: the server has missed a rejection of ${describeAction(action)}.`,
      );
      ok(size <= action.timesQueued, `Reports: a rejection of ${describeAction(action)} has several IDs.`);
    }
    for (const action of [...this.actionsById.values()].filter(({ isUpload, wasRefused }) => isUpload && wasRefused))
      ok(
        reports.some(({ entry, writes }) => writes.length === 0 && entry === action.subject),
        "Reports: the server has missed an upload.",
      );
  }

  /** Returns the actions of a transaction, in the order in which they were last queued. */
  actionsIn(operations: readonly Operation[]): Action[] {
    const ids = operations.flatMap((one) => actionIdsIn(callOf(one).values));
    return [...this.actionsById.values()].filter(({ id }) => ids.includes(id));
  }

  #observeCommit(actions: readonly Action[], calls: readonly Call[]): void {
    const label = actions.map(describeAction).join(" and ");
    const totals = this.committed.totals();
    // The repetition of an action that another node has applied must add only the amendments.
    const isRepetition = actions.some(isCommitted);
    for (const one of isRepetition ? actions.flatMap(uncommittedCallsOf) : calls) this.committed.apply(one);
    deepStrictEqual(this.committed.totals(), totals, `Balanced books: ${label} changes the totals.`);
    expectBasesApplied(actions);
    for (const action of actions) {
      ok(
        action.fate === "queued" || (this.circumstances.roams && action.wasInDoubt),
        `One fate: ${describeAction(action)} is applied, but was ${action.fate}.`,
      );
      this.#expectSeen(action);
      for (const one of uncommittedCallsOf(action))
        this.#intended.apply(action.isTrimmed ? { ...one, values: { marks: one.values.marks } } : one);
      action.callsCommitted = action.calls.length;
      if (action.fate === "queued") action.fate = "applied";
    }
    deepStrictEqual(
      this.committed.entries,
      this.#intended.entries,
      `Retry and discard: ${label} has another effect than intended.`,
    );
  }

  #expectSeen(action: Action): void {
    const { saw } = action;
    for (const [name, value] of Object.entries(saw?.values ?? {}))
      deepStrictEqual(
        saw && this.#intended.entries.get(saw.uuid)?.[name],
        value,
        `Nothing unseen: ${describeAction(action)} replaces a value that its user has not seen.`,
      );
  }

  #observeRefusal(actions: readonly Action[]): void {
    this.#hasRefused = true;
    for (const action of actions) action.wasRefused = true;
  }

  #placeholdersOn(node: TestNode): Set<number> {
    const nonces = this.#placeholders.get(node) ?? new Set();
    this.#placeholders.set(node, nonces);
    return nonces;
  }
}

/** Returns the operations that a write asks the node to apply. A probe and a placeholder have none. */
export const operationsOf = ({ carried, operations = [] }: Write): readonly Operation[] =>
  carried?.operations ?? operations;

export const isCommitted = ({ callsCommitted }: Action): boolean => callsCommitted > 0;

const uncommittedCallsOf = ({ calls, callsCommitted }: Action): readonly Call[] => calls.slice(callsCommitted);

const expectBasesApplied = (actions: readonly Action[]): void => {
  for (const action of actions)
    for (const base of action.bases)
      ok(
        isCommitted(base) || actions.includes(base),
        `No orphan: ${describeAction(action)} reaches the server without ${describeAction(base)}.`,
      );
};

/**
 * Returns whether an action is a stocktake during whose callback another tab has made a stocktake, which the server has
 * committed. The two assignments must not add up, so the server may reject the one that arrives second.
 */
const isOvertaken = ({ name, unseenBases }: Action): boolean =>
  name === "count" && unseenBases.some((other) => other.name === "count" && isCommitted(other));
