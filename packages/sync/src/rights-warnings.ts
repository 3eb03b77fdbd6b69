import type { Replica } from "@concordat/replica";
import type { EntryKind } from "@concordat/replica/portable";
import { misspelt } from "@concordat/replica/text";
import { DistinctWarnings } from "./request/distinct-warnings.js";
import type { Layout } from "./request/user-rights.js";

/** The top level of the rights, or one of their grants, after `UserRights` has validated it. */
interface GivenGrant {
  readonly reads: readonly string[];
  readonly writes?: readonly string[] | undefined;
  readonly kinds: readonly string[];
  readonly allows?: unknown;
  readonly onDemand?: unknown;
}

interface GivenRights extends GivenGrant {
  readonly grants?: readonly GivenGrant[] | undefined;
}

/** Warns once about each mistake that keeps valid rights from doing what their author meant. */
export class RightsWarnings {
  readonly #warnings: DistinctWarnings;
  readonly #checkedKinds = new WeakSet<EntryKind>();

  constructor(
    private readonly replica: Replica,
    private readonly hasSubscriptions: boolean,
    onWarning: (message: string) => void,
  ) {
    this.#warnings = new DistinctWarnings(onWarning);
  }

  observe(rights: GivenRights, layout: Layout): void {
    for (const grant of [rights, ...(rights.grants ?? [])]) {
      this.#checkRules(grant, rights);
      this.#checkAreas(grant);
      this.#checkKinds(grant, layout);
    }
    if (!this.hasSubscriptions && rights.grants?.some(({ onDemand }) => onDemand === true))
      this.#warnings.warn(
        "onDemand",
        'A grant has "onDemand", which is ignored without the option "subscriptionsOf", so the user receives all entries of that grant. Pass "subscriptionsOf" to createSync.',
      );
  }

  /** An application may spread its session into its rights, so only functions that look like a rule are reported. */
  #checkRules(grant: GivenGrant, rights: GivenRights): void {
    if (grant === rights && rights.allows !== undefined) return;
    // Only the suspicious members are read, because a session may have getters.
    for (const name of ["allows", ...Object.keys(grant)]) {
      const member: unknown = resemblesAllows(name) ? Reflect.get(grant, name) : undefined;
      if (typeof member !== "function" || member === rights.allows) continue;
      const place = grant === rights ? "in the rights" : "inside a grant";
      this.#warnings.warn(
        `${name} ${place}`,
        `The function "${name}" ${place} is never called, so it rejects no write. Return it as "allows" at the top level of the rights, where it checks the writes of all grants.`,
      );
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

/** The first letter rules out other words that are only two edits away, such as "follows". */
const resemblesAllows = (name: string): boolean =>
  /^allows?(writes?|changes?)?$/i.test(name) || (/^[al]/i.test(name) && misspelt(name, ["allows"]) !== undefined);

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
