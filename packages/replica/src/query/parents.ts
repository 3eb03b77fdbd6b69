import type { Uuid } from "@concordat/crdt";
import type { Attributes } from "../api/entry.js";
import { elementsOf } from "../constraint/indexed-values.js";
import { actualValue } from "../view/kind-view.js";

/** The entries that the matches of a query refer to. A live query keeps it up to date. */
export class Parents {
  readonly #byChild = new Map<Uuid, readonly Uuid[]>();
  readonly #childCounts = new Map<Uuid, number>();

  /** @param reference the attribute through which the matches refer to their parents. */
  constructor(private readonly reference: string) {}

  get uuids(): Uuid[] {
    return [...this.#childCounts.keys()];
  }

  /**
   * Adds, replaces or removes a child. Returns whether a parent has gained its first child or lost its last child.
   *
   * @param attributes `undefined` if the entry does not match.
   */
  set(child: Uuid, attributes: Attributes | undefined): boolean {
    const before = this.#byChild.get(child) ?? [];
    const after = elementsOf((attributes && actualValue(attributes, this.reference)) ?? []) as readonly Uuid[];
    if (after.length > 0) this.#byChild.set(child, after);
    else this.#byChild.delete(child);
    const gained = after.filter((parent) => this.#count(parent, 1) === 1);
    const lost = before.filter((parent) => this.#count(parent, -1) === 0);
    return gained.length + lost.length > 0;
  }

  #count(parent: Uuid, difference: number): number {
    const count = (this.#childCounts.get(parent) ?? 0) + difference;
    if (count > 0) this.#childCounts.set(parent, count);
    else this.#childCounts.delete(parent);
    return count;
  }
}
