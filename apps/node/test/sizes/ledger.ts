import { isDeepStrictEqual } from "node:util";
import type { TestNode } from "../testing/node.js";

type Attributes = Readonly<Record<string, unknown>>;

interface Entry {
  readonly uuid: string;
  readonly attributes: Attributes;
}

/** The entries that the nodes must end up with. A test records each write that a node has confirmed. */
export class Ledger {
  readonly #entriesByArea = new Map<string, Map<string, Attributes>>();

  /** Records the whole content of an entry. */
  record(uuid: string, attributes: Attributes & { readonly area: string }): void {
    const entries = this.#entriesByArea.get(attributes.area) ?? new Map();
    this.#entriesByArea.set(attributes.area, entries.set(uuid, attributes));
  }

  /** Describes each entry that is missing, different or surplus on a node that holds the given areas. */
  compare(
    name: string,
    entries: readonly Entry[],
    areas: readonly string[] = [...this.#entriesByArea.keys()],
  ): string[] {
    const missing = new Map(areas.flatMap((area) => [...(this.#entriesByArea.get(area) ?? [])]));
    const wrong = entries.flatMap(({ uuid, attributes }) => {
      const expected = missing.get(uuid);
      missing.delete(uuid);
      if (isDeepStrictEqual({ ...attributes }, expected)) return [];
      return `${name} has ${JSON.stringify(attributes)} instead of ${JSON.stringify(expected ?? "nothing")}.`;
    });
    return [...wrong, ...[...missing.values()].map((attributes) => `${name} lacks ${JSON.stringify(attributes)}.`)];
  }

  /** Returns the differences of the first full node that does not match this ledger. */
  async compareFullNodes(nodes: readonly TestNode[]): Promise<string[]> {
    for (const node of nodes) {
      const lines = (await node.export()).split("\n").filter(Boolean);
      const differences = this.compare(
        node.origin,
        lines.map((line) => JSON.parse(line)),
      );
      if (differences.length > 0) return differences;
    }
    return [];
  }
}
