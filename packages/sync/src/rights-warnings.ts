import type { Replica } from "@concordat/replica";
import type { EntryKind } from "@concordat/replica/portable";
import { DistinctWarnings } from "./request/distinct-warnings.js";
import type { Layout } from "./request/user-rights.js";

/** The top level of the rights, or one of their grants, after `UserRights` has validated it. */
interface GivenGrant {
  readonly reads: readonly string[];
  readonly writes?: readonly string[] | undefined;
  readonly kinds: readonly string[];
}

interface GivenRights extends GivenGrant {
  readonly grants?: readonly GivenGrant[] | undefined;
}

/** Warns once about each mistake that makes valid rights grant less than their author meant. */
export class RightsWarnings {
  readonly #warnings: DistinctWarnings;
  readonly #checkedKinds = new WeakSet<EntryKind>();

  constructor(
    private readonly replica: Replica,
    onWarning: (message: string) => void,
  ) {
    this.#warnings = new DistinctWarnings(onWarning);
  }

  observe(rights: GivenRights, layout: Layout): void {
    for (const grant of [rights, ...(rights.grants ?? [])]) {
      this.#checkAreas(grant);
      this.#checkKinds(grant, layout);
    }
  }

  #checkAreas(grant: GivenGrant): void {
    for (const access of ["reads", "writes"] as const)
      for (const area of grant[access] ?? [])
        if (area.includes("*"))
          this.#warnings.warn(
            "wildcard",
            `The area ${JSON.stringify(area)} in "${access}" matches only entries with exactly that area, because a user's rights have no wildcards. List every area by its name. See docs/guides/sharing.md.`,
          );
  }

  #checkKinds(grant: GivenGrant, layout: Layout): void {
    for (const name of grant.kinds) {
      const kind = layout.kinds.byName.get(name);
      if (kind === undefined || this.#checkedKinds.has(kind)) continue;
      this.#checkedKinds.add(kind);
      // A site puts a new entry without an area into its own area.
      if (canHaveArea(kind, layout) || this.replica.status().site !== undefined) continue;
      this.#warnings.warn(
        `kind ${name}`,
        `The kind "${name}" is granted, but declares no area, so the entries that are created on this node reach no user. Declare ${layout.areaAttribute}: { type: "string", index: true } in that kind, or let it belong to a kind that has an area.`,
      );
    }
  }
}

/** Returns whether a kind or one of its ancestors declares the area attribute. */
const canHaveArea = (kind: EntryKind, { areaAttribute, kinds }: Layout): boolean => {
  const declarations = new Set([kinds.every, kind]);
  for (const declaration of declarations)
    for (const { name, rules, stored } of declaration?.attributes.values() ?? []) {
      if (stored === areaAttribute) return true;
      if (rules.belongs) declarations.add(kinds.byName.get(declaration?.targets.get(name) ?? ""));
    }
  return false;
};
