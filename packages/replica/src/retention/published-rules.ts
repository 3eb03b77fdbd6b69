import { isRecord } from "../api/is-record.js";
import type { PublishedDuty } from "../reindex/duties.js";
import { withBigIntegers } from "./job-record.js";
import type { ParsedRule } from "./parsed-rule.js";

/** A retention rule as the other nodes learn it. They only show it, because its archive may be a function. */
export interface RuleSettings {
  readonly by: string;
  readonly keepMs: number;
  /** The filter expression, or the conditions of `where` as JSON. */
  readonly filter?: string | undefined;
  /** The location of the archive, or an empty string for an application's function. */
  readonly archive?: string | undefined;
  /** When the node began to apply the rule. Of two rules that archive the same entries, only the earlier one runs. */
  readonly sinceMicros: number;
}

/** Identifies the node that has a rule, as far as that node knows its own name. */
export interface RuleHolder {
  readonly origin?: string | undefined;
  /** The node's member key. */
  readonly member?: string | undefined;
}

export interface PublishedRule extends RuleHolder {
  /** The server UUID that the node had when it published the rule. */
  readonly server: string;
  readonly kind: string;
  readonly settings: RuleSettings;
}

export const settingsOf = (
  { archive, by, conditionText, keepMs, where }: ParsedRule,
  sinceMicros: number,
): RuleSettings => ({
  by,
  keepMs,
  filter: conditionText ?? (where && JSON.stringify(where, withBigIntegers)),
  archive: archive && (archive.marker?.location ?? ""),
  sinceMicros,
});

/** Returns the duty that lists one node's rules, or `undefined` if there are none. */
export const encodeRules = (rules: readonly PublishedRule[]): object | undefined =>
  rules[0] && {
    origin: rules[0].origin,
    member: rules[0].member,
    rules: Object.fromEntries(rules.map(({ kind, settings }) => [kind, settings])),
  };

/** Returns the well-formed rules in a duty. */
export const decodeRules = ({ holder: server, settings: { member, origin, rules } }: PublishedDuty): PublishedRule[] =>
  Object.entries(isRecord(rules) ? rules : {}).flatMap(([kind, rule]) => {
    const { archive, by, filter, keepMs, sinceMicros } = Object(rule);
    if (typeof by !== "string" || !Number.isFinite(keepMs) || !Number.isFinite(sinceMicros)) return [];
    const settings = { by, keepMs, filter: asString(filter), archive: asString(archive), sinceMicros };
    return { server, origin: asString(origin), member: asString(member), kind, settings };
  });

/** Orders two nodes' rules in the same way on every node. */
export const precedes = (one: PublishedRule, other: PublishedRule): boolean =>
  one.settings.sinceMicros === other.settings.sinceMicros
    ? one.server < other.server
    : one.settings.sinceMicros < other.settings.sinceMicros;

export const isArchiving = ({ settings }: PublishedRule): boolean => settings.archive !== undefined;

export const nameOfHolder = ({ origin, server }: PublishedRule): string => origin ?? `server ${server}`;

const asString = (value: unknown): string | undefined => (typeof value === "string" ? value : undefined);
