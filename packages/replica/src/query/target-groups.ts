import { parseUuid, type Uuid, type Value } from "@concordat/crdt";
import type { Attributes, Entry } from "../api/entry.js";
import type { EntryKind, EntryKinds } from "../api/entry-kinds.js";
import { ReplicaError } from "../api/replica-error.js";
import { type Group, type Grouping, GroupTotals, mergeTotal } from "./group-totals.js";
import type { QuerySource } from "./query-source.js";

/** Where a name such as `product.category` leads. */
export interface GroupingTarget {
  /** The reference, such as `product`. */
  readonly reference: string;
  readonly kind: EntryKind;
  /** The name in the referenced entry, such as `category`. */
  readonly attribute: string;
}

export interface TargetGrouping extends Grouping {
  readonly target?: GroupingTarget | undefined;
}

/**
 * Returns where a name leads if it starts with a reference. An attribute with the whole name takes precedence.
 *
 * @throws ReplicaError `invalid_argument` for a set of references.
 */
export const targetOfName = (name: string, of: EntryKind, { byName }: EntryKinds): GroupingTarget | undefined => {
  const reference = of.attributes.has(name)
    ? undefined
    : [...of.targets.keys()].find((own) => name.startsWith(`${own}.`));
  const kind = reference === undefined ? undefined : byName.get(of.targets.get(reference) as string);
  if (reference === undefined || kind === undefined) return undefined;
  if ((of.schema[reference]?.merge ?? "register") === "register")
    return { reference, kind, attribute: name.slice(reference.length + 1) };
  throw new ReplicaError(
    "invalid_argument",
    `Cannot group by ${JSON.stringify(name)}, because an entry with several targets could be counted twice in one group. Group by ${JSON.stringify(reference)} itself.`,
  );
};

/** Returns the groupings that a scan can compute. A grouping by a target's value groups by the reference first. */
export const ownGroupings = (by: readonly TargetGrouping[]): Grouping[] =>
  by.map(({ attribute, periodOf, target }) => (target ? { attribute: target.reference } : { attribute, periodOf }));

const TARGETS_READ_TOGETHER = 1_024;

/** Merges the groups of references by the values of their targets. It reads each target once, and keeps its values. */
export class TargetGroups {
  /** The value of each target for each grouping. */
  #valuesByUuid = new Map<Uuid, readonly (Value | undefined)[]>();

  /** @param read returns a value of an untyped entry, or `undefined` if the entry has another kind. */
  constructor(
    private readonly by: readonly TargetGrouping[],
    private readonly read: (entry: Entry, target: GroupingTarget) => Value | undefined,
    private readonly groupsMax?: number,
  ) {}

  /** Forgets a changed entry. Returns whether the entry is a target. */
  forget(uuid: Uuid): boolean {
    return this.#valuesByUuid.delete(uuid);
  }

  /** @param groups the groups of `ownGroupings`, from the same snapshot as `source`. */
  async merge(groups: readonly Group[], source: Pick<QuerySource, "getMany">): Promise<readonly Group[]> {
    const { by } = this;
    await this.#load(groups, source);
    // The scan has already converted its own dates to periods.
    const merged = new GroupTotals(
      undefined,
      by.map(({ attribute, periodOf, target }) => ({ attribute, periodOf: target && periodOf })),
      this.groupsMax,
    );
    for (const { total, values } of groups) {
      const pairs = by.map(({ attribute, target }, at) => [
        attribute,
        target ? this.#valuesByUuid.get(values[at] as Uuid)?.[at] : values[at],
      ]);
      for (const group of merged.groupsOf(Object.fromEntries(pairs) as Attributes)) mergeTotal(group.total, total);
    }
    return merged.all;
  }

  async #load(groups: readonly Group[], source: Pick<QuerySource, "getMany">): Promise<void> {
    const [known, loaded, unread] = [
      this.#valuesByUuid,
      new Map<Uuid, readonly (Value | undefined)[]>(),
      new Set<Uuid>(),
    ];
    for (const { values } of groups)
      for (const [at, { target }] of this.by.entries()) {
        const uuid = values[at] as Uuid;
        const own = target && known.get(uuid);
        if (own) loaded.set(uuid, own);
        else if (target && typeof uuid === "string" && parseUuid(uuid) === uuid) unread.add(uuid);
      }
    for (const uuids = [...unread]; uuids.length > 0;) {
      const some = uuids.splice(-TARGETS_READ_TOGETHER);
      for (const [at, entry] of (await source.getMany(some)).entries())
        loaded.set(
          some[at] as Uuid,
          this.by.map(({ target }) => entry && target && this.read(entry, target)),
        );
    }
    this.#valuesByUuid = loaded;
  }
}
