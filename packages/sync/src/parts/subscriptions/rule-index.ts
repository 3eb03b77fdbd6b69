import { keyOfPart, type PartName } from "@concordat/client/protocol";
import type { Entry } from "@concordat/replica";
import { type RuleKey, ruleKeysOf, UUID_KEY } from "@concordat/replica/sync";
import type { AreaRule } from "../../request/area-rule.js";
import type { Location } from "../../request/layout.js";
import type { Family } from "./family.js";

/** The families of the rules for one part (one kind in one area). */
interface PartRules {
  readonly keysByFamily: Map<Family, readonly RuleKey[] | undefined>;
  /** The families by the name and the value of their keys. */
  readonly keyed: Map<string, Map<string, Set<Family>>>;
  /** The families whose rules have no equality condition, and must test every changed entry. */
  readonly unkeyed: Set<Family>;
}

/** Finds the rules that a changed entry may match, without testing the rule of every user in the entry's area. */
export class RuleIndex {
  readonly #parts = new Map<string, PartRules>();

  get isEmpty(): boolean {
    return this.#parts.size === 0;
  }

  add(family: Family, rule: AreaRule): void {
    const part = this.#parts.getOrInsertComputed(rule.partKey, () => ({
      keysByFamily: new Map(),
      keyed: new Map(),
      unkeyed: new Set(),
    }));
    const lists = rule.only ? [[...rule.only].map((uuid): RuleKey => [UUID_KEY, uuid])] : rule.listKeys();
    // Of `{ status: "active", team: user }`, the key that fewer users share is the better one.
    const sharersOf = (keys: readonly RuleKey[]): number =>
      keys.reduce((sum, [name, value]) => sum + (part.keyed.get(name)?.get(value)?.size ?? 0), 0);
    const [keys] = lists.sort((one, other) => sharersOf(one) - sharersOf(other));
    part.keysByFamily.set(family, keys);
    if (keys === undefined) part.unkeyed.add(family);
    for (const [name, value] of keys ?? [])
      part.keyed
        .getOrInsertComputed(name, () => new Map())
        .getOrInsertComputed(value, () => new Set())
        .add(family);
  }

  remove(family: Family, { partKey }: AreaRule): void {
    const part = this.#parts.get(partKey) as PartRules;
    for (const [name, value] of part.keysByFamily.get(family) ?? []) {
      const byValue = part.keyed.get(name);
      const families = byValue?.get(value);
      if (families?.delete(family) && families.size === 0) byValue?.delete(value);
      if (byValue?.size === 0) part.keyed.delete(name);
    }
    part.unkeyed.delete(family);
    part.keysByFamily.delete(family);
    if (part.keysByFamily.size === 0) this.#parts.delete(partKey);
  }

  familiesOf(name: PartName): Family[] {
    return [...(this.#parts.get(keyOfPart(name))?.keysByFamily.keys() ?? [])];
  }

  /** Adds at least the families whose rules match an entry to `found`. */
  collect(entry: Entry, { area, kind }: Location, found: Set<Family>): void {
    const part = this.#parts.get(keyOfPart([area, kind.name]));
    if (part === undefined) return;
    for (const family of part.unkeyed) found.add(family);
    for (const [name, value] of ruleKeysOf(entry, kind, part.keyed.keys()))
      for (const family of part.keyed.get(name)?.get(value) ?? []) found.add(family);
  }
}
