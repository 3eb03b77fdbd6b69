import type { Replica } from "@concordat/replica";
import type { EntryKind } from "@concordat/replica/portable";
import type { CheckedGrant } from "./request/checked-grant.js";
import { DistinctWarnings } from "./request/distinct-warnings.js";
import type { Layout } from "./request/layout.js";
import type { UserRights } from "./request/user-rights.js";

/** Warns once about each mistake that makes valid rights grant less or reveal more than their author meant. */
export class RightsWarnings {
  readonly #warnings: DistinctWarnings;
  readonly #checkedKinds = new WeakSet<EntryKind>();
  readonly #ruledKinds = new WeakSet<EntryKind>();

  constructor(
    private readonly replica: Replica,
    onWarning: (message: string) => void,
  ) {
    this.#warnings = new DistinctWarnings(onWarning);
  }

  observe(rights: UserRights): void {
    const { grants, layout } = rights;
    for (const grant of grants) {
      this.#checkAreas(grant);
      this.#checkKinds(grant, layout);
      if (grant.rules && grant.writes.size > 0) this.#checkUnique(grant, layout);
    }
  }

  #checkAreas(grant: CheckedGrant): void {
    for (const access of ["reads", "writes"] as const)
      for (const area of grant[access])
        if (area.includes("*"))
          this.#warnings.warn(
            "wildcard",
            `The area ${JSON.stringify(area)} in "${access}" matches only entries with exactly that area, because a user's rights have no wildcards. List every area by its name. See docs/guides/sharing.md.`,
          );
  }

  /** A key that includes the parent or a tested attribute is compared only among related entries. */
  #checkUnique({ kinds, rules = [] }: CheckedGrant, layout: Layout): void {
    for (const kind of kinds.values().map((name) => layout.kinds.byName.get(name) as EntryKind)) {
      if (this.#ruledKinds.has(kind)) continue;
      this.#ruledKinds.add(kind);
      const tested = rules.flatMap((rule) => (rule.kind === kind ? rule.tested : []));
      const isScope = (name: string): boolean => {
        const attribute = kind.attributes.get(name);
        return attribute !== undefined && (Boolean(attribute.rules.belongs) || tested.includes(attribute.stored));
      };
      for (const {
        name,
        rules: { unique, uniqueWith },
      } of kind.attributes.values())
        if ((unique || uniqueWith) && ![name, ...(uniqueWith ?? [])].some(isScope))
          this.#warnings.warn(
            `unique ${kind.name}.${name}`,
            `${kind.name}.${name} is unique, so a user whose grant has "where" can find out which values exist in entries that the user may not read. If those values are secret, move the attribute to a kind that such users may only read.`,
          );
    }
  }

  #checkKinds(grant: CheckedGrant, layout: Layout): void {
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
