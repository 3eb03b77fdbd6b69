import type { SyncRequest } from "@concordat/client/protocol";
import { describeUnorderedWrites } from "@concordat/replica/internal";
import type { TestNode } from "./sync-world.js";

type UnorderedWrite = Parameters<typeof describeUnorderedWrites>[0][number];

const warningOf = (write: UnorderedWrite): string => `createSync: ${describeUnorderedWrites([write])}`;

/**
 * Records the changes of sets that a device resends to a node whose partner is not in sync. The partner may have undone
 * such a change, and a set has no conflicts, so the node reports a finding. Any other such finding is a false alarm.
 */
export class ResentSets {
  /** The nodes to which each transaction has been sent, by nonce. */
  readonly #recipients = new Map<number, Set<TestNode>>();
  readonly #warnings = new Set<unknown>();

  observe({ user, writes }: SyncRequest, node: TestNode): void {
    const isBehind = node.db.status().partners.some(({ state }) => state !== "in-sync");
    for (const { nonce, operations = [] } of writes) {
      const recipients = this.#recipients.get(nonce) ?? new Set<TestNode>();
      this.#recipients.set(nonce, recipients.add(node));
      if (!isBehind || recipients.size === 1) continue;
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
