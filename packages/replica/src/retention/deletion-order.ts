import type { Uuid } from "@concordat/crdt";
import { parentOf } from "../areas/parents.js";
import { readStates } from "../database/stored-state.js";
import { kindOfEntry } from "../merge-type/visible-value.js";
import type { Queries } from "../query/queries.js";
import { type Family, type Hold, MEMBERS_MAX, readFamily } from "./family.js";
import { type AgeLimits, isDue, type OldEntry, oldEntries, readOldEntry } from "./old-entries.js";
import type { ParsedRule } from "./parsed-rule.js";

export interface ActiveRule {
  readonly rule: ParsedRule;
  readonly limits: AgeLimits;
}

export interface OrderContext {
  readonly queries: Queries;
  /** Returns the rule of a kind, if that rule may delete entries. */
  readonly activeRule: (kind: string) => Promise<ActiveRule | undefined>;
  readonly pause?: () => Promise<void>;
}

export type DueFamily = OldEntry & Family;

export type Step =
  /** The outcome for one of the rule's own entries. */
  | { readonly kind: "due"; readonly children: number }
  | { readonly kind: "held"; readonly hold: Hold }
  /** Families to delete in one transaction. Only entries of this step and of earlier steps refer to them. */
  | { readonly kind: "delete"; readonly families: readonly DueFamily[] };

/** A family whose referrers are being followed. It holds no members, because a chain can be very long. */
interface Visit {
  readonly uuid: Uuid;
  readonly kind: string;
  readonly size: number;
  readonly position: number;
  /** The lowest position that can be reached by following referrers. */
  lowest: number;
  /** The roots of the referrers' families that have not been followed yet. */
  readonly next: OldEntry[];
}

/** Decides which old entries can be deleted, and puts them into an order that never leaves a dangling reference. */
export class DeletionOrder {
  /** The outcomes of the families in chains and cycles, so that each chain is followed only once. */
  readonly #outcomes = new Map<Uuid, Hold | "due">();

  constructor(private readonly context: OrderContext) {}

  /** Yields the steps for the entries that are past their date according to `limits`. */
  async *steps({ rule, limits }: ActiveRule): AsyncGenerator<Step> {
    const { activeRule, pause, queries } = this.context;
    const synced = (await activeRule(rule.kind))?.limits ?? limits;
    for await (const entry of oldEntries(queries, rule, limits, pause)) {
      const family = !isDue(entry, limits) ? "recent" : isDue(entry, synced) ? await this.#read(entry) : "unsynced";
      if (typeof family === "string") yield { kind: "held", hold: family };
      else {
        const hold = this.#outcomes.get(entry.root.uuid) ?? (yield* this.#resolve(family));
        yield hold === "due" ? { kind: "due", children: family.members.length - 1 } : { kind: "held", hold };
      }
    }
  }

  async *#resolve(family: DueFamily): AsyncGenerator<Step, Hold | "due"> {
    if (family.referrers.length === 0) {
      yield { kind: "delete", families: [family] };
      return "due";
    }
    const open: Visit[] = [];
    yield* this.#follow(family, open);
    // Each family that is still open has a chain of referrers that ends at an entry that stays.
    for (const { uuid } of open) this.#outcomes.set(uuid, "referenced");
    return this.#outcomes.get(family.root.uuid) ?? "referenced";
  }

  /**
   * Follows referrers with Tarjan's algorithm, which completes each cycle after everything that refers to it. It stops
   * at the first entry that stays, and leaves the incomplete families in `open`.
   */
  async *#follow(first: DueFamily, open: Visit[]): AsyncGenerator<Step> {
    const positions = new Map<Uuid, number>();
    const path: Visit[] = [];
    const enter = async (family: DueFamily | Hold): Promise<boolean> => {
      const visit = typeof family === "string" ? undefined : await this.#visit(family, open.length);
      if (visit === undefined) return false;
      positions.set(visit.uuid, visit.position);
      open.push(visit);
      path.push(visit);
      return true;
    };
    let isFree = await enter(first);
    for (let visit = path.at(-1); visit && isFree; visit = path.at(-1)) {
      const next = visit.next.pop();
      if (next === undefined) {
        path.pop();
        if (visit.lowest === visit.position) isFree = yield* this.#complete(open.splice(visit.position));
        else lower(path.at(-1) as Visit, visit.lowest);
        continue;
      }
      const [outcome, position] = [this.#outcomes.get(next.root.uuid), positions.get(next.root.uuid)];
      if (outcome !== undefined) isFree = outcome === "due";
      else if (position !== undefined) lower(visit, position);
      else isFree = await enter(await this.#read(next));
    }
  }

  /** Returns `undefined` if one of the family's referrers is not due. */
  async #visit({ members, referrers, root, rule }: DueFamily, position: number): Promise<Visit | undefined> {
    const next: OldEntry[] = [];
    for (const referrer of referrers) {
      const due = await this.#dueAncestor(referrer);
      if (due === undefined) return undefined;
      next.push(due);
    }
    return { uuid: root.uuid, kind: rule.kind, size: members.length, position, lowest: position, next };
  }

  /** Yields the step for a cycle or a single family, and returns whether it can be deleted. */
  async *#complete(cycle: readonly Visit[]): AsyncGenerator<Step, boolean> {
    const isOversized = cycle.reduce((sum, { size }) => sum + size, 0) > MEMBERS_MAX;
    const families: DueFamily[] = [];
    for (const { kind, uuid } of isOversized ? [] : cycle) {
      const entry = await this.#readDue(kind, uuid);
      const family = entry && (await this.#read(entry));
      if (typeof family === "object") families.push(family);
    }
    const outcome = isOversized ? "oversized" : families.length === cycle.length ? "due" : "referenced";
    for (const { uuid } of cycle) this.#outcomes.set(uuid, outcome);
    if (outcome === "due") yield { kind: "delete", families };
    return outcome === "due";
  }

  /** Returns the entry itself if it is due, or else the nearest due entry whose deletion cascades to it. */
  async #dueAncestor(start: Uuid): Promise<OldEntry | undefined> {
    const { queries } = this.context;
    const seen = new Set<Uuid>();
    for (let uuid = start; !seen.has(uuid);) {
      seen.add(uuid);
      const [entry] = await queries.byIndex(({ database, snapshot }) => readStates(database, [uuid], snapshot));
      if (entry?.kind !== "live") break;
      const kind = kindOfEntry(entry.attributes, queries.constraints);
      const due = kind && (await this.#readDue(kind.name, entry.uuid));
      const parent = parentOf(queries.database, entry);
      if (due || !kind || !parent?.cascades) return due;
      uuid = parent.uuid;
    }
    return undefined;
  }

  async #readDue(kind: string, uuid: Uuid): Promise<OldEntry | undefined> {
    const { activeRule, pause, queries } = this.context;
    await pause?.();
    const active = await activeRule(kind);
    const entry = active && (await readOldEntry(queries, active.rule, uuid));
    return active && entry && isDue(entry, active.limits) ? entry : undefined;
  }

  async #read(entry: OldEntry): Promise<DueFamily | Hold> {
    const { root, rule } = entry;
    const family = await this.context.queries.byIndex(({ database, snapshot }) =>
      readFamily(database, snapshot, root, !!rule.archive),
    );
    return typeof family === "string" ? family : { ...entry, ...family };
  }
}

const lower = (visit: Visit, position: number): void => {
  visit.lowest = Math.min(visit.lowest, position);
};
