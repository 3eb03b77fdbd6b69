import type { Replica } from "@concordat/replica";
import { type FoundEntry, internalsOf, nameOfHolder } from "@concordat/replica/internal";
import { kindsInForce } from "@concordat/replica/sync";
import type { RowFacts } from "../rows/stored-rows.js";
import { listAncestorKinds } from "../turn/kind-entries.js";
import type { Member } from "./families.js";

/** The retention rules that the node knows of. */
export interface ExpiryRules {
  /** The node's own rules by kind. `by` is the stored name of the date. */
  readonly own: ReadonlyMap<string, { readonly by: string; readonly keepMs: number }>;
  /** The name of another node with a rule, by kind. */
  readonly foreign: ReadonlyMap<string, string>;
  /** Returns the kinds whose deletions cascade to `kind`. */
  listCascading(kind: string): readonly string[];
  /** Returns whether a kind has an attribute that a retention rule could use. */
  isDated(kind: string): boolean;
}

export const readExpiryRules = (db: Replica): ExpiryRules => {
  const storedName = (kind: string, name: string): string =>
    kindsInForce(db).byName.get(kind)?.attributes.get(name)?.stored ?? name;
  const { published, rules: own } = internalsOf(db).retention;
  return {
    own: new Map(own.map(({ by, keepMs, kind }) => [kind, { by: storedName(kind, by), keepMs }])),
    foreign: new Map(published.foreign.map((rule) => [rule.kind, nameOfHolder(rule)])),
    listCascading: (kind) => listAncestorKinds(db, kind, "cascade"),
    isDated: (kind) =>
      [...(kindsInForce(db).byName.get(kind)?.attributes.values() ?? [])].some(
        ({ rules: { format, ordered, type } }) => ordered && (type === "date" || format === "day"),
      ),
  };
};

/** Returns an entry's date under the node's rule, or `undefined` if it has no rule or no valid date. */
export const readDateMs = ({ own }: ExpiryRules, { row }: FoundEntry): number | undefined => {
  const rule = row && own.get(row.kind);
  const date = rule && row.attributes[rule.by];
  const dateMs = date instanceof Date || typeof date === "string" ? new Date(date).getTime() : Number.NaN;
  return Number.isNaN(dateMs) ? undefined : dateMs;
};

/** Returns whose retention rule may have deleted an entry, or `undefined` if the deletion cannot be an expiry. */
export const findExpiry = (rules: ExpiryRules, member: Member, nowMs: number): RowFacts["expiry"] => {
  const { entry, parent, stored } = member;
  const kind = stored?.kind ?? entry.row?.kind;
  if (kind === undefined) return undefined;
  if (stored?.archived || stored?.facts.expiry === "own") return "own";
  if (rules.foreign.has(kind)) return "foreign";
  if (wasDue(rules, kind, member, nowMs)) return "own";
  const ancestors = rules.listCascading(kind);
  const hasOwnRule = (name: string): boolean => rules.own.has(name);
  // The node forgets a rule that has been removed.
  if (entry.isExpired) return [kind, ...ancestors].some(hasOwnRule) ? "own" : "foreign";
  // Only a rule that has moved to this node can tell the other member's expiries from cancellations.
  if (stored?.facts.expiry === "foreign" && ![kind, ...ancestors].some(hasOwnRule)) return "foreign";
  if (ancestors.length === 0 || !mayBeCascade(member)) return undefined;
  if (parent?.stored || parent?.entry.row) return findExpiry(rules, parent, nowMs);
  if (ancestors.some((name) => rules.foreign.has(name))) return "foreign";
  return ancestors.some(hasOwnRule) ? "own" : undefined;
};

/** Returns whether a purged entry may have expired under an unknown rule, which may be stricter than the node's own. */
export const mayBeUnseenExpiry = (rules: ExpiryRules, member: Member): boolean => {
  const { isPurged, stored } = member;
  if (!isPurged || stored === undefined) return false;
  const ancestors = rules.listCascading(stored.kind);
  return rules.isDated(stored.kind) || (ancestors.some(rules.isDated) && mayBeCascade(member));
};

const wasDue = (rules: ExpiryRules, kind: string, { entry, stored }: Member, nowMs: number): boolean => {
  const rule = rules.own.get(kind);
  const periods = [rule?.keepMs, stored?.facts.keepMs].filter((keepMs) => keepMs !== undefined);
  if (periods.length === 0) return false;
  const deletedMs = entry.state === "tombstone" ? entry.changedMicros / 1_000 : nowMs;
  const hasValues = rule && entry.row;
  const dateMs = hasValues ? readDateMs(rules, entry) : stored?.facts.dateMs;
  return dateMs === undefined ? !hasValues : dateMs + Math.min(...periods) <= deletedMs;
};

/** Returns whether an entry may have been deleted together with its parent. */
const mayBeCascade = ({ entry, parent, stored }: Member): boolean => {
  if (parent === undefined) return entry.row === undefined;
  // The bridge creates a published parent again as soon as it has expired.
  if (parent.entry.state === "live")
    return (
      ((parent.entry.row?.restoredAt ?? parent.entry.row?.createdAt)?.ts ?? 0) >
      Math.max(entry.changedMicros, stored?.version.changedMicros ?? 0)
    );
  const [own, ofParent] = [entry, parent.entry].map(({ writes }) => writes?.existence);
  return !own || !ofParent || own.changes.some(ofParent.follows);
};
