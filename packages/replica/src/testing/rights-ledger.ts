/** One write to a right. `value` is what a read returns while the write is in force. */
interface RightWrite {
  readonly right: string;
  readonly value: unknown;
}

/** The writes that a node or a backup is certain to have, by their position in the ledger. */
export type Holdings = ReadonlySet<number>;

/** Records every write to every right in the order of time, and which nodes are certain to have each write. */
export class RightsLedger {
  readonly #writes: RightWrite[] = [];
  readonly #holdings = new Map<string, Holdings>();

  record(node: string, right: string, value: unknown): void {
    this.add(node, new Set([this.#writes.push({ right, value }) - 1]));
  }

  holdingsOf(node: string): Holdings {
    return this.#holdings.get(node) ?? new Set();
  }

  add(node: string, holdings: Holdings): void {
    this.replace(node, new Set([...this.holdingsOf(node), ...holdings]));
  }

  replace(node: string, holdings: Holdings): void {
    this.#holdings.set(node, holdings);
  }

  /**
   * Returns the values that a right may have once all nodes have met. That is the value of its last write. If a restore
   * may have discarded the only copy of that write, the write before it is allowed too.
   */
  allowedValuesOf(right: string): unknown[] {
    const held = new Set([...this.#holdings.values()].flatMap((holdings) => [...holdings]));
    const allowed: unknown[] = [];
    for (const [position, write] of [...this.#writes.entries()].reverse()) {
      if (write.right !== right) continue;
      allowed.push(write.value);
      if (held.has(position)) break;
    }
    return allowed;
  }
}
