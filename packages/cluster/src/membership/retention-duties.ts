import { join } from "node:path";
import type { MemberKey, NodeReport } from "@concordat/membership";
import { DUTIES_MAX, type RetentionDuty } from "@concordat/membership/internal";
import { readKeptFile, writeKeptFile } from "@concordat/system/files";
import * as v from "valibot";
import type { Logger } from "../log/logger.js";
import { memberKey } from "./sightings-file.js";

export interface DutyHolder {
  readonly key: MemberKey;
  readonly origin: string;
  /** The kinds for which this node has a retention rule. */
  readonly kinds: readonly string[];
  /** The kinds whose rule on this node has an archive. */
  readonly archived?: readonly string[];
  /** Returns the cluster's current members, with their latest reports. */
  readonly members: () => readonly {
    readonly key: MemberKey;
    readonly report: Pick<NodeReport, "retention"> | undefined;
  }[];
}

/** The state with which a member reports a rule for a kind whose duty another member has. It is never stored. */
const STANDBY = "standby";

const ABOUT = "Which member applies the retention rule of each kind. The node maintains this file.";

const FILE = v.object({
  duties: v.array(
    v.object({
      kind: v.string(),
      key: memberKey,
      origin: v.string(),
      revision: v.number(),
      state: v.string(),
      archives: v.optional(v.boolean()),
    }),
  ),
  own: v.array(v.string()),
});

/**
 * Remembers which member applies each kind's retention rule, because the rule itself is lost with that member. Like the
 * last backups, the records travel in the members' reports.
 */
export class RetentionDuties {
  /** The duties that no member performs any more, as of the last `update`. */
  stopped: readonly RetentionDuty[] = [];
  readonly #path: string;
  readonly #byKind = new Map<string, RetentionDuty>();
  /** The kinds that had a rule on this disk at the last `update`. */
  #own: readonly string[] = [];
  #standby: readonly RetentionDuty[] = [];
  #self: DutyHolder | undefined;
  #stored = JSON.stringify(this.#content);

  constructor(
    directory: string,
    private readonly logger: Logger,
  ) {
    this.#path = join(directory, "retention.json");
  }

  get all(): readonly RetentionDuty[] {
    return [...this.#byKind.values()];
  }

  /** The records for this node's report. */
  get reported(): readonly RetentionDuty[] {
    return [...this.all, ...this.#standby].slice(0, DUTIES_MAX);
  }

  /** The rules of other members, and the rules that were lost with a member and have no successor. */
  get foreign(): readonly RetentionDuty[] {
    const self = this.#self;
    if (self === undefined || this.#byKind.size === 0) return [];
    const standby = self.members().flatMap(({ report }) => report?.retention?.filter(isStandby) ?? []);
    return [...this.all, ...standby].filter(
      ({ key, state }) => state === "lost" || (state !== "ended" && key !== self.key),
    );
  }

  /** Reads the stored records. An unreadable file is ignored, because the other members have the records too. */
  async load(): Promise<void> {
    const unreadable = { code: "unreadable", remedy: "Remove the file." } as const;
    const stored = await readKeptFile(this.#path, "retention", (content) => v.parse(FILE, content), unreadable).catch(
      () => undefined,
    );
    this.merge(stored?.duties ?? []);
    this.#own = stored?.own ?? [];
    this.#stored = JSON.stringify(this.#content);
  }

  /** Stores the records if they have changed. Calls must not overlap. */
  async save(): Promise<void> {
    const text = JSON.stringify(this.#content);
    if (text !== this.#stored) await writeKeptFile(this.#path, ABOUT, this.#content);
    this.#stored = text;
  }

  merge(duties: readonly RetentionDuty[]): void {
    for (const duty of duties) {
      if (isStandby(duty)) continue;
      const known = this.#byKind.get(duty.kind);
      if (known ? isLater(duty, known) : this.#byKind.size < DUTIES_MAX) this.#byKind.set(duty.kind, duty);
    }
  }

  /**
   * Takes on the vacant duties for which this node has a rule, and gives up those for which it no longer has one.
   *
   * @param self is `undefined` if this node is not a full member of a cluster.
   */
  update(self: DutyHolder | undefined): void {
    this.#self = self;
    if (self === undefined) this.#byKind.clear();
    const members = self && this.#byKind.size + self.kinds.length > 0 ? self.members() : [];
    const isPerformed = (duty?: RetentionDuty): boolean =>
      duty?.state === "active" && members.some(({ key }) => key === duty.key);
    for (const duty of this.all)
      if (duty.key === self?.key && duty.state === "active" && !self.kinds.includes(duty.kind))
        this.#revise({ ...duty, state: this.#own.includes(duty.kind) ? "ended" : "lost" });
    this.#own = self?.kinds ?? [];
    const archives = (kind: string): true | undefined => self?.archived?.includes(kind) || undefined;
    for (const kind of this.#own) {
      const duty = this.#byKind.get(kind);
      const isOutdated = duty?.key === self?.key && !duty?.archives !== !archives(kind);
      if (self && (isOutdated || !isPerformed(duty)))
        this.#revise({ kind, key: self.key, origin: self.origin, state: "active", archives: archives(kind) });
    }
    this.#standby = this.all.flatMap((duty) =>
      self?.kinds.includes(duty.kind) && duty.key !== self.key
        ? { ...duty, key: self.key, origin: self.origin, state: STANDBY, archives: archives(duty.kind) }
        : [],
    );
    // A standby already applies its rule, although it may not have learned yet that the duty is vacant.
    const hasStandby = ({ kind }: RetentionDuty): boolean =>
      members.some(({ report }) => report?.retention?.some((one) => one.kind === kind && isStandby(one)));
    const before = this.stopped;
    this.stopped = this.all.filter((duty) => duty.state !== "ended" && !isPerformed(duty) && !hasStandby(duty));
    for (const { kind, origin } of this.stopped.filter((duty) => !before.includes(duty)))
      this.logger.warn(
        { event: "retention_missing", kind, origin },
        `Retention of "${kind}" has stopped, because ${origin} was removed or replaced. Add the rule to another node.`,
      );
  }

  /** Records that a kind needs no rule any more. Returns false unless the kind's retention had stopped. */
  dismiss(kind: string): boolean {
    const duty = this.stopped.find((one) => one.kind === kind);
    if (duty) this.#revise({ ...duty, state: "ended" });
    this.stopped = this.stopped.filter((one) => one !== duty);
    return duty !== undefined;
  }

  #revise(duty: Omit<RetentionDuty, "revision">): void {
    this.merge([{ ...duty, revision: (this.#byKind.get(duty.kind)?.revision ?? 0) + 1 }]);
  }

  get #content(): object {
    return { duties: this.all, own: this.#own };
  }
}

const isStandby = ({ state }: RetentionDuty): boolean => state === STANDBY;

/** Orders concurrent records in the same way on every node. */
const isLater = (one: RetentionDuty, other: RetentionDuty): boolean =>
  one.revision === other.revision ? one.state + one.key < other.state + other.key : one.revision > other.revision;
