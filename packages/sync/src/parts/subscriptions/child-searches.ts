import type { Entry, Uuid } from "@concordat/replica";
import type { EntryKind } from "@concordat/replica/portable";
import type { FindEntries } from "@concordat/replica/sync";
import { childKindsOf } from "../../request/child-kinds.js";
import { type Layout, locate } from "../../request/layout.js";
import { childConditions } from "../windows.js";
import type { Family } from "./family.js";

/** The entries that have entered families, and whose children have yet to follow. */
export class ChildSearches {
  readonly #familiesByParent = new Map<EntryKind, Map<Uuid, Set<Family>>>();

  get isEmpty(): boolean {
    return this.#familiesByParent.size === 0;
  }

  add(family: Family, kind: EntryKind, parent: Uuid): void {
    if (kind.referrers.size === 0) return;
    const parents = this.#familiesByParent.get(kind) ?? new Map<Uuid, Set<Family>>();
    parents.set(parent, (parents.get(parent) ?? new Set<Family>()).add(family));
    this.#familiesByParent.set(kind, parents);
  }

  /** Passes each child to `use` with the families of its parent. It continues with the searches that `use` adds. */
  async run(layout: Layout, find: FindEntries, use: (child: Entry, families: Iterable<Family>) => void): Promise<void> {
    for (const [kind, parents] of this.#familiesByParent) {
      this.#familiesByParent.delete(kind);
      for (const follower of childKindsOf(kind.name, layout.kinds)) {
        const wanted = [...parents].flatMap(([uuid, families]) =>
          [...families].some(({ kinds, members }) => kinds.has(follower.kind.name) && members.has(uuid)) ? uuid : [],
        );
        for (const where of childConditions(follower, wanted))
          await find(follower.kind, where, (child) => {
            const parent = locate(child, layout)?.parent;
            const families = parent && parents.get(parent.uuid);
            if (families) use(child, families);
          });
      }
    }
  }
}
