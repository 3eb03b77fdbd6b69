import type { ChangeId, ServerUuid } from "@concordat/crdt";

/** Tracks the changes whose future timestamps a node has corrected. The history knows them only by their old IDs. */
export class Restamps {
  /** The entries that contained such a change. */
  readonly entries = new Set<string>();
  /** The indexes of the nodes whose disks were rolled back, restored or cloned, and of their clones. */
  readonly copiedNodes = new Set<number>();
  readonly #entriesByNode = new Map<number, readonly string[]>();
  readonly #afterMicros = new Map<ServerUuid, number>();

  /** Records that `node` has corrected the changes that `writer` made to `entries` after `afterMicros`. */
  add(node: number, writer: ServerUuid, afterMicros: number, entries: readonly string[]): void {
    this.#afterMicros.set(writer, Math.min(afterMicros, this.#afterMicros.get(writer) ?? afterMicros));
    this.#entriesByNode.set(node, [...(this.#entriesByNode.get(node) ?? []), ...entries]);
    for (const uuid of entries) this.entries.add(uuid);
  }

  has({ server, ts }: ChangeId): boolean {
    return ts > (this.#afterMicros.get(server) ?? Number.POSITIVE_INFINITY);
  }

  hasWriter(writer: ServerUuid): boolean {
    return this.#afterMicros.has(writer);
  }

  /** Whether a node whose disk was copied has corrected any timestamps. */
  get mayRepeatAny(): boolean {
    return [...this.copiedNodes].some((node) => this.#entriesByNode.has(node));
  }

  /** Returns whether a copy of a disk may have brought back the original versions of an entry's corrected changes. */
  mayRepeat(uuid: string): boolean {
    return [...this.copiedNodes].some((node) => this.#entriesByNode.get(node)?.includes(uuid));
  }
}
