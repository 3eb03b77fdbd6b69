import type { SyncRequest, Write } from "@concordat/client/protocol";
import { describeUnorderedWrites } from "@concordat/replica/internal";
import type { Device, TestNode } from "./sync-world.js";

type UnorderedWrite = Parameters<typeof describeUnorderedWrites>[0][number];

const warningOf = (write: UnorderedWrite): string => `createSync: ${describeUnorderedWrites([write])}`;

/** Returns a warning for each set that a transaction changes. */
const warningsOf = (user: string, { carried, operations = [] }: Write): string[] =>
  (carried?.operations ?? operations).flatMap(({ changes, op, uuid }) =>
    Object.entries(changes).flatMap(([attribute, { merge }]) =>
      op === "modify" && merge === "set" ? warningOf({ attribute, user, uuid }) : [],
    ),
  );

/**
 * Records the changes of sets that a device resends to a node whose partner is not in sync, or after another node has
 * committed them. That node may have undone such a change, and a set has no conflicts, so the resend causes a finding.
 * So does a retry that two nodes may have executed, once their receipts meet. Any other such finding is a false alarm.
 */
export class ResentSets {
  /** The nodes to which each transaction has been sent. */
  readonly #nodesByNonce = new Map<number, Set<TestNode>>();
  /** The nodes that each device has used. A node cannot tell which of them has received an unanswered transaction. */
  readonly #usedNodes = new Map<Device, Set<TestNode>>();
  readonly #warnings = new Set<unknown>();
  /** The warnings that need the other node's receipt, because the transaction has no confirmation. */
  readonly #unansweredWarnings = new Set<unknown>();
  /** The nodes that were sent each transaction's operations, and whether that has happened in an unconfirmed retry. */
  readonly #executions = new Map<number, { readonly nodes: Set<TestNode>; readonly isRetried: boolean }>();
  /** The findings that a node stores when it receives a second receipt. No route logs them. */
  readonly #retriedSets = new Set<string>();

  /** @param isTorn returns whether a pull has been interrupted, which can deliver a receipt without its writes. */
  constructor(private readonly isTorn: () => boolean) {}

  observe(device: Device, { user, writes }: SyncRequest, node: TestNode): void {
    const usedNodes = this.#usedNodes.get(device) ?? new Set<TestNode>();
    this.#usedNodes.set(device, usedNodes.add(node));
    const isBehind = node.db.status().partners.some(({ state }) => state !== "in-sync");
    for (const write of writes) {
      const { nonce, token } = write;
      this.#observeExecution(user, write, node);
      const earlier = this.#nodesByNonce.get(nonce);
      const nodes = new Set(earlier).add(node);
      this.#nodesByNonce.set(nonce, nodes);
      const isContested = earlier !== undefined && isBehind && usedNodes.size > 1;
      if (!isContested && nodes.size === 1) continue;
      const warnings = isContested || token !== undefined ? this.#warnings : this.#unansweredWarnings;
      for (const warning of warningsOf(user, write)) warnings.add(warning);
    }
  }

  #observeExecution(user: string, write: Write, node: TestNode): void {
    if (write.operations === undefined) return;
    const earlier = this.#executions.get(write.nonce);
    const nodes = new Set(earlier?.nodes).add(node);
    const isRetried = earlier?.isRetried === true || (write.isRetry === true && write.token === undefined);
    this.#executions.set(write.nonce, { nodes, isRetried });
    if (isRetried && nodes.size > 1) for (const warning of warningsOf(user, write)) this.#retriedSets.add(warning);
  }

  explainsWarning(line: unknown): boolean {
    return this.#warnings.has(line) || (this.isTorn() && this.#unansweredWarnings.has(line));
  }

  explainsFinding(write: UnorderedWrite): boolean {
    return this.explainsWarning(warningOf(write)) || this.#retriedSets.has(warningOf(write));
  }
}
