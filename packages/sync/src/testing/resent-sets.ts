import type { SyncRequest } from "@concordat/client/protocol";
import { describeUnorderedWrites } from "@concordat/replica/internal";
import type { Device, TestNode } from "./sync-world.js";

type UnorderedWrite = Parameters<typeof describeUnorderedWrites>[0][number];

const warningOf = (write: UnorderedWrite): string => `createSync: ${describeUnorderedWrites([write])}`;

/**
 * Records the changes of sets that a device resends to a node whose partner is not in sync, or after another node has
 * committed them. That node may have undone such a change, and a set has no conflicts, so the resend causes a finding.
 * Any other such finding is a false alarm.
 */
export class ResentSets {
  /** The nodes to which each transaction has been sent. */
  readonly #nodesByNonce = new Map<number, Set<TestNode>>();
  /** The nodes that each device has used. A node cannot tell which of them has received an unanswered transaction. */
  readonly #usedNodes = new Map<Device, Set<TestNode>>();
  readonly #warnings = new Set<unknown>();
  /** The warnings that need the other node's receipt, because the transaction has no confirmation. */
  readonly #unansweredWarnings = new Set<unknown>();

  /** @param isTorn returns whether a pull has been interrupted, which can deliver a receipt without its writes. */
  constructor(private readonly isTorn: () => boolean) {}

  observe(device: Device, { user, writes }: SyncRequest, node: TestNode): void {
    const usedNodes = this.#usedNodes.get(device) ?? new Set<TestNode>();
    this.#usedNodes.set(device, usedNodes.add(node));
    const isBehind = node.db.status().partners.some(({ state }) => state !== "in-sync");
    for (const { carried, nonce, operations = [], token } of writes) {
      const earlier = this.#nodesByNonce.get(nonce);
      const nodes = new Set(earlier).add(node);
      this.#nodesByNonce.set(nonce, nodes);
      const isContested = earlier !== undefined && isBehind && usedNodes.size > 1;
      if (!isContested && nodes.size === 1) continue;
      const warnings = isContested || token !== undefined ? this.#warnings : this.#unansweredWarnings;
      for (const { changes, uuid } of (carried?.operations ?? operations).filter(({ op }) => op === "modify"))
        for (const [attribute, { merge }] of Object.entries(changes))
          if (merge === "set") warnings.add(warningOf({ attribute, user, uuid }));
    }
  }

  explainsWarning(line: unknown): boolean {
    return this.#warnings.has(line) || (this.isTorn() && this.#unansweredWarnings.has(line));
  }

  explainsFinding(write: UnorderedWrite): boolean {
    return this.explainsWarning(warningOf(write));
  }
}
