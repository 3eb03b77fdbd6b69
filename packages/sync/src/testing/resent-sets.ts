import type { SyncRequest } from "@concordat/client/protocol";
import { describeUnorderedWrites } from "@concordat/replica/internal";
import type { Device, TestNode } from "./sync-world.js";

type UnorderedWrite = Parameters<typeof describeUnorderedWrites>[0][number];

const warningOf = (write: UnorderedWrite): string => `createSync: ${describeUnorderedWrites([write])}`;

/**
 * Records the changes of sets that a device resends to a node whose partner is not in sync. The partner may have undone
 * such a change, and a set has no conflicts, so the node reports a finding. Any other such finding is a false alarm.
 */
export class ResentSets {
  readonly #sentNonces = new Set<number>();
  /** The nodes that each device has used. A node cannot tell which of them has received an unanswered transaction. */
  readonly #usedNodes = new Map<Device, Set<TestNode>>();
  readonly #warnings = new Set<unknown>();

  observe(device: Device, { user, writes }: SyncRequest, node: TestNode): void {
    const usedNodes = this.#usedNodes.get(device) ?? new Set<TestNode>();
    this.#usedNodes.set(device, usedNodes.add(node));
    const isBehind = node.db.status().partners.some(({ state }) => state !== "in-sync");
    for (const { nonce, operations = [] } of writes) {
      const isResent = this.#sentNonces.has(nonce);
      this.#sentNonces.add(nonce);
      if (!isResent || !isBehind || usedNodes.size === 1) continue;
      for (const { changes, uuid } of operations.filter(({ op }) => op === "modify"))
        for (const [attribute, { merge }] of Object.entries(changes))
          if (merge === "set") this.#warnings.add(warningOf({ attribute, user, uuid }));
    }
  }

  explainsWarning(line: unknown): boolean {
    return this.#warnings.has(line);
  }

  explainsFinding(write: UnorderedWrite): boolean {
    return this.explainsWarning(warningOf(write));
  }
}
