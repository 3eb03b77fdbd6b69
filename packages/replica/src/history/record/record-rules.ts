import type { EntryState } from "@concordat/crdt";
import { KIND } from "../../api/entry-kinds.js";
import type { HistorySettings } from "../../api/history.js";
import { rulesOf } from "../../api/schema.js";
import type { Constraints, DeclaredMerge, DeclaredMerges } from "../../database/constraint-index.js";
import type { Database } from "../../database/database.js";
import { historySettingsOf } from "../../database/history-settings.js";
import { nameOfRule, type RuleList } from "../../database/rule-list.js";
import { visibleValue } from "../../merge-type/visible-value.js";

/** The schema rules and history settings that apply to the history of one entry. */
export interface EntryRules {
  readonly kind: string | undefined;
  /** Whether the whole entry is left out of the history. */
  readonly isExcluded: boolean;
  /** The merge types with which the creations of the entry are combined. */
  readonly merges: DeclaredMerges;
  /** Returns the merge type that the schema or the entry's kind declares. */
  mergeOf(attribute: string): DeclaredMerge;
  isRecorded(attribute: string): boolean;
}

/** Combines this node's schema with the cluster's rules and history settings. */
export class RecordRules {
  readonly settings: HistorySettings | undefined;
  readonly #byKind = new Map<string | undefined, EntryRules>();

  private constructor(
    private readonly constraints: Constraints,
    private readonly list: RuleList,
  ) {
    this.settings = historySettingsOf(list);
  }

  static readonly #known = new WeakMap<RuleList, RecordRules>();

  static of({ index: { constraints }, rules }: Database): RecordRules {
    const known = RecordRules.#known.get(rules);
    if (known?.constraints === constraints) return known;
    const created = new RecordRules(constraints, rules);
    RecordRules.#known.set(rules, created);
    return created;
  }

  forEntry(entry: Pick<EntryState, "attributes"> | undefined): EntryRules {
    const { declared, merges } = this.constraints;
    const state = entry?.attributes.get(KIND);
    const named = state && visibleValue(state, merges.get(KIND));
    return this.forKind(
      named === undefined ? entry && declared.unnamed : typeof named === "string" ? named : undefined,
    );
  }

  forKind(kind: string | undefined): EntryRules {
    const known = this.#byKind.get(kind);
    if (known) return known;
    const rules = this.#rulesOf(kind);
    if (this.#byKind.size < CACHED_KINDS_MAX) this.#byKind.set(kind, rules);
    return rules;
  }

  #rulesOf(kind: string | undefined): EntryRules {
    const { declared, merges, schema } = this.constraints;
    const own = (kind === undefined ? undefined : declared.byName.get(kind)?.stored) ?? {};
    // The cluster's rules apply even if this node enforces only its own, because the attribute may hold a secret.
    const prefixes = [nameOfRule("", ""), nameOfRule(kind ?? "", "")];
    const listed = Object.entries(this.list).flatMap(([ruleName, [, , rules]]) =>
      rules.history === false && prefixes.some((prefix) => ruleName.startsWith(prefix))
        ? [ruleName.slice(ruleName.indexOf("\0") + 1)]
        : [],
    );
    const local = [...Object.entries(schema), ...Object.entries(own)].filter(([, { history }]) => history === false);
    const unrecorded = new Set([...listed, ...local.map(([name]) => name)]);
    return {
      kind,
      isExcluded: kind !== undefined && this.settings?.excludedKinds.includes(kind) === true,
      merges,
      mergeOf: (name) => merges.get(name) ?? rulesOf(own, name)?.merge ?? rulesOf(schema, name)?.merge,
      isRecorded: (name) => !unrecorded.has(name),
    };
  }
}

/**
 * The cache needs a limit, because the attribute `kind` can have any number of distinct values if no kinds are
 * declared.
 */
const CACHED_KINDS_MAX = 1_000;
