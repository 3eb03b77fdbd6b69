import type { RuleList } from "../database/rule-list.js";
import { Mutex } from "../runtime/mutex.js";
import type { ParsedRule } from "./parsed-rule.js";
import {
  decodeRules,
  encodeRules,
  isArchiving,
  nameOfHolder,
  type PublishedRule,
  type RuleHolder,
  settingsOf,
} from "./published-rules.js";
import type { RetentionContext } from "./retention-context.js";

/** What a node knows about itself and its cluster once it is being served. */
export interface ServedHolder extends RuleHolder {
  /** Returns the keys of the members that can write, or `undefined` if this node is not a member. */
  readonly listWriters: () => readonly string[] | undefined;
}

/** Publishes this node's retention rules, and tells which rules the other nodes have or had. */
export class RetentionDuties {
  /** The cluster's membership sets this field. */
  holder: ServedHolder | undefined;
  readonly #changes = new Mutex();
  #decoded: { readonly list: RuleList; readonly rules: readonly PublishedRule[] } | undefined;
  #loggedKinds: readonly string[] = [];

  constructor(
    private readonly context: RetentionContext,
    private readonly configured: () => readonly ParsedRule[],
  ) {}

  /** The rules that this node has published under its present server UUID. */
  get own(): readonly PublishedRule[] {
    return this.#all.filter(({ server }) => server === this.context.database().serverUuid);
  }

  /** The rules of other nodes, and the rules that were lost with a node and have no successor. */
  get foreign(): readonly PublishedRule[] {
    const { own } = this;
    return this.#all.filter((rule) => !own.includes(rule) && !this.#isSucceeded(rule));
  }

  /** The rules that were lost with their node, for the kinds that have no other rule. */
  get missing(): readonly PublishedRule[] {
    const applied = new Set(this.#all.flatMap((rule) => (this.#isVacant(rule) ? [] : rule.kind)));
    const lost = this.foreign.filter(({ kind }) => !applied.has(kind));
    return [...new Map(lost.map((rule) => [rule.kind, rule])).values()];
  }

  /**
   * Publishes the configured rules, and withdraws the rules that they succeed. Never rejects, because the next call
   * tries again, and an unpublished rule yields to every other node's archive.
   *
   * @param takesOver also withdraws the rules that nodes outside the membership have for the same kinds. Such a node
   * cannot be removed, and publishes its rule again if it still runs.
   */
  async update(takesOver = false): Promise<void> {
    if (this.context.live().readOnly) return;
    await this.#changes
      .run(async () => {
        const { database, duties } = this.context;
        const { serverUuid } = database();
        const isTakenOver = (rule: PublishedRule): boolean =>
          takesOver && rule.server !== serverUuid && this.#isConfigured(rule.kind) && !this.#isWriter(rule);
        await duties.publish("retention", serverUuid, encodeRules(this.#describeConfigured()));
        await this.#withdraw((rule) => this.#isSucceeded(rule) || isTakenOver(rule));
      })
      .catch(() => undefined);
    this.#logMissing();
  }

  /** Records that a kind needs no rule any more. Returns false unless the kind's rule is missing. */
  dismiss(kind: string): Promise<boolean> {
    return this.#changes.run(async () => {
      if (!this.missing.some((rule) => rule.kind === kind)) return false;
      await this.#withdraw((rule) => rule.kind === kind);
      return true;
    });
  }

  get #all(): readonly PublishedRule[] {
    const { database, duties } = this.context;
    const list = database().rules;
    if (this.#decoded?.list !== list) this.#decoded = { list, rules: duties.list("retention").flatMap(decodeRules) };
    return this.#decoded.rules;
  }

  #describeConfigured(): PublishedRule[] {
    const { clock, database } = this.context;
    const { member, origin }: RuleHolder = this.holder ?? this.own[0] ?? {};
    const earlier = [...this.own, ...this.#all.filter((rule) => this.#isPredecessor(rule))];
    // A new rule comes after every known rule, even if this node's clock is behind.
    const nowMicros = Math.max(clock.wallMicros(), ...this.#all.map(({ settings }) => settings.sinceMicros + 1));
    return this.configured().map((rule) => {
      const { archive, kind } = rule;
      const before = earlier.find((one) => one.kind === kind && isArchiving(one) === (archive !== undefined));
      const settings = settingsOf(rule, before?.settings.sinceMicros ?? nowMicros);
      return { server: database().serverUuid, origin, member, kind, settings };
    });
  }

  async #withdraw(isWithdrawn: (rule: PublishedRule) => boolean): Promise<void> {
    for (const [server, rules] of Map.groupBy(this.#all, ({ server }) => server))
      if (rules.some(isWithdrawn))
        await this.context.duties.publish("retention", server, encodeRules(rules.filter((one) => !isWithdrawn(one))));
  }

  #isConfigured(kind: string): boolean {
    return this.configured().some((rule) => rule.kind === kind);
  }

  #isSucceeded(rule: PublishedRule): boolean {
    return this.#isConfigured(rule.kind) && this.#isVacant(rule);
  }

  /** Returns whether the node that published a rule no longer applies it. */
  #isVacant(rule: PublishedRule): boolean {
    if (rule.server === this.context.database().serverUuid) return false;
    return this.#isWriter(rule) === false || this.#isPredecessor(rule);
  }

  /** Returns `undefined` if this node or the rule's node is not a member. */
  #isWriter({ member }: PublishedRule): boolean | undefined {
    return member === undefined ? undefined : this.holder?.listWriters()?.includes(member);
  }

  /** Returns whether this node published a rule before it was restored, refreshed or replaced. */
  #isPredecessor(rule: PublishedRule): boolean {
    const { member, origin }: RuleHolder = this.holder ?? {};
    if (member !== undefined && rule.member === member) return true;
    if (origin !== undefined && rule.origin !== undefined) return rule.origin === origin;
    // This node may be a copy of a node that still runs. That node then publishes its rule again, with a later time.
    const own = this.own.find(({ kind }) => kind === rule.kind);
    if (own && rule.settings.sinceMicros > own.settings.sinceMicros) return false;
    return this.context.database().formerServers.uuids.some((server) => server === rule.server);
  }

  #logMissing(): void {
    const { missing } = this;
    for (const rule of missing.filter(({ kind }) => !this.#loggedKinds.includes(kind))) {
      const [kind, origin] = [rule.kind, nameOfHolder(rule)];
      const message = `Retention of "${kind}" has stopped, because ${origin} was removed or replaced. Add the rule to another node.`;
      this.context.log.warn("retention_missing", message, { kind, origin });
    }
    this.#loggedKinds = missing.map(({ kind }) => kind);
  }
}
