// Random writes and reverts on three full nodes and a site. After each round, all nodes must match a simple model that
// replays the transactions that have not been reverted. See packages/replica/src/history/revert/README.md.

import type { Uuid } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { seededRandom } from "../../../../scripts/testing/seeded-random.js";
import { outcomeOf } from "../api/failed-outcome.js";
import {
  type AttributeChanges,
  defineKinds,
  type HistoryFilter,
  type KindTransaction,
  REMOVE,
  ReplicaError,
  type RevertOutcome,
  type Transaction,
} from "../index.js";
import { reboot } from "../testing/disks.js";
import { DAY_MS } from "../testing/history-nodes.js";
import { kindsAt } from "../testing/kinds.js";
import {
  type FlatEntry,
  flatEntry,
  type Intention,
  type ModelTransaction,
  type ModelWrite,
  RevertModel,
} from "../testing/revert-model.js";
import { admit, follow, give } from "../testing/sites.js";
import {
  closeAll,
  expectConverged,
  expectSound,
  pullOnce,
  refreshFrom,
  type TestNode,
  testNode,
  topology,
} from "../testing/test-topology.js";

const kinds = defineKinds({
  product: {
    area: { type: "string", fixed: false },
    price: { type: "integer" },
    note: { type: "string" },
    code: { type: "integer", unique: true },
    similar: { reference: "product" },
    tags: { merge: "set", type: "string" },
    size: { merge: "map", type: "integer" },
    stock: { merge: "counter" },
  },
});

/** Each random case takes about half a second, so this test runs a fifth of the usual number of cases. */
const RUNS = Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 5);
const ROUNDS = 8;
const ENTRIES_MAX = 7;

/** The situations that the runs must reach, so that the test cannot pass by avoiding them. */
const SITUATIONS = [
  "expired records",
  "refreshes",
  "repeated values",
  "reverts at the site",
  "reverts on several nodes at once",
  "reverts of reverts",
  "rejected entries",
  "referenced entries",
  "returned entries",
  "deleted entries",
  "complete reads of the past",
  "incomplete reads of the past",
] as const;

type Situation = (typeof SITUATIONS)[number];

const reached = new Map<Situation, number>();

const note = (situation: Situation, count = 1): void =>
  void reached.set(situation, (reached.get(situation) ?? 0) + count);

const productsIn = (tx: Transaction) => (tx as KindTransaction<typeof kinds>).kinds.product;

/** Returns the names that a flat entry has for the registers, set elements and map keys in `changes`. */
const fieldsNamedBy = ({ size, stock: _, tags, ...registers }: AttributeChanges): string[] => {
  const { remove = [], set = {} } = (size ?? {}) as { remove?: string[]; set?: object };
  const elements = Object.values((tags ?? {}) as Record<string, string[]>).flat();
  const keys = [...remove, ...Object.keys(set)];
  return [...Object.keys(registers), ...elements.map((tag) => `tags.${tag}`), ...keys.map((key) => `size.${key}`)];
};

/** Returns the fields with a listed conflict, which a repeated value leaves alone. */
const disputedFieldsOn = async ({ replica }: TestNode): Promise<Set<string>> => {
  const overwrites = (await replica.conflicts({ limit: 1_000 })).conflicts.filter(({ kind }) => kind === "overwrite");
  return new Set(overwrites.map(({ attribute, key, uuid }) => `${uuid} ${attribute}${key ? `.${key}` : ""}`));
};

type FullNodes = readonly [hub: TestNode, b: TestNode, c: TestNode];

class World {
  readonly #model = new RevertModel();
  readonly #random: () => number;
  #micros = 1_700_000_000_000_000;
  /** The entries that a revert could not write. They still have values from reverted transactions. */
  readonly #blocked = new Set<Uuid>();
  /**
   * The entries that the test no longer writes to, because the model cannot predict how much of their history remains
   * after their records expire.
   */
  readonly #retired = new Set<Uuid>();
  /**
   * The entries that several nodes have restored concurrently. Point-in-time reads of these entries are marked as
   * incomplete.
   */
  readonly #returnedTwice = new Set<Uuid>();
  /** Only transactions after this point are reverted, because the history records for earlier transactions expire. */
  #revertibleAfter = 0;
  readonly #moments: (readonly [micros: number, entries: ReadonlyMap<Uuid, FlatEntry | undefined>])[] = [];

  constructor(
    seed: number,
    private readonly nodes: FullNodes,
    private readonly site: TestNode,
    /** Whether the last full node writes without history records, as older versions do. */
    private readonly hasGaps: boolean,
  ) {
    this.#random = seededRandom(Math.imul(seed, 0x9e3779b1)).fraction;
  }

  async run(): Promise<void> {
    const cut = this.#below(2 * ROUNDS);
    const expiry = cut + 1 + this.#below(3);
    for (let round = 0; round < ROUNDS; round += 1) {
      if (round === expiry) await this.#expire();
      await this.#writeConcurrently();
      await this.#check(`after the writes of round ${round}`);
      if (round === cut) await this.#pass(5 * DAY_MS);
      for (let reverts = round === cut ? 2 : 1; reverts > 0; reverts -= 1) await this.#revertSomething();
      if (round === cut) this.#retire();
      await this.#check(`after the revert of round ${round}`);
    }
    await this.#checkPast(expiry < ROUNDS);
    await expectConverged(this.nodes);
    await expectSound([this.site]);
  }

  #below(limit: number): number {
    return Math.floor(this.#random() * limit);
  }

  #pick<T>(some: readonly T[]): T {
    return some[this.#below(some.length)] as T;
  }

  get #recording(): readonly TestNode[] {
    return this.hasGaps ? this.nodes.slice(0, 2) : this.nodes;
  }

  /**
   * Advances all clocks by more than the timestamp jump that a restart adds, so that all writes are totally ordered.
   */
  #tick(ms = 100): number {
    this.#micros += ms * 1_000;
    for (const { clock } of [...this.nodes, this.site]) clock.micros = this.#micros;
    return this.#micros;
  }

  async #pass(ms: number): Promise<void> {
    this.#tick(ms);
    await this.#settle();
  }

  async #settle(): Promise<void> {
    const [hub, ...others] = this.nodes;
    await give(this.site, hub);
    for (const node of others) await pullOnce(hub, node);
    for (const node of others) await pullOnce(node, hub);
    await follow(this.site, hub);
  }

  async #expire(): Promise<void> {
    await this.#pass(3 * DAY_MS);
    const before = this.nodes[0].replica.status().history?.records ?? 0;
    for (const { replica } of [...this.nodes, this.site]) await outcomeOf(replica.purge());
    await this.#settle();
    note("expired records", before - (this.nodes[0].replica.status().history?.records ?? 0));
  }

  #retire(): void {
    this.#revertibleAfter = this.#tick();
    for (const uuid of this.#model.uuids) if (!this.#isRegular(uuid)) this.#retired.add(uuid);
  }

  #isRegular(uuid: Uuid): boolean {
    return this.#model.isLiveInForce(uuid) && !this.#blocked.has(uuid);
  }

  async #writeConcurrently(): Promise<void> {
    const [hub, b, c] = this.nodes;
    for (let steps = this.#below(12); steps > 0; steps -= 1) {
      const [node, other] = [this.#pick([...this.nodes, this.site]), this.#pick(this.nodes)];
      if (this.#below(3) > 0) await (node === c && this.hasGaps ? this.#writeUnrecorded(c) : this.#write(node));
      else if (node === this.site) await (this.#below(2) ? give(node, hub) : follow(node, hub));
      else if (node !== other) await pullOnce(node, other);
    }
    this.#tick();
    if (this.#below(8) === 0) await reboot(this.#pick([b, c, this.site]));
    if (this.#below(6) === 0) {
      await refreshFrom(this.#pick([b, c, this.site]), hub, { localDeletions: "keep" });
      note("refreshes");
    }
    await this.#settle();
    const gone = this.#model.uuids.find((uuid) => !this.#model.shown(uuid) && !this.#retired.has(uuid));
    if (gone && this.#below(4) === 0) await this.#write(this.#pick(this.#recording), gone);
    await this.#settle();
    if (this.#below(3) === 0) await this.#undoAtSite();
  }

  /**
   * An unrecorded write could lose to a concurrent write and leave no trace, so this test never makes unrecorded writes
   * concurrently.
   */
  async #writeUnrecorded(node: TestNode): Promise<void> {
    await this.#settle();
    await node.replica.setHistory({ enabled: false });
    await this.#write(node);
    await node.replica.setHistory({ enabled: true });
    await this.#settle();
  }

  /** Runs a random transaction, or a transaction that recreates the deleted entry `returning`. */
  async #write(node: TestNode, returning?: Uuid): Promise<readonly ModelWrite[]> {
    const [micros, by] = [this.#tick(), this.#pick(["ann", "bob", "job"])];
    const candidates = [...this.#model.uuids.filter((uuid) => !this.#retired.has(uuid)), undefined];
    const chosen = returning
      ? [returning]
      : new Set(Array.from({ length: 1 + this.#below(3) }, () => this.#pick(candidates)));
    const writes: ModelWrite[] = [];
    const disputed = await disputedFieldsOn(node);
    const work = async (tx: Transaction): Promise<void> => {
      for (const uuid of chosen) {
        const mayCreate = candidates.length <= ENTRIES_MAX && node.replica.status().history?.enabled;
        const write =
          uuid && !returning
            ? await this.#change(node, tx, uuid, disputed)
            : (returning || mayCreate) && (await this.#create(node, tx, uuid));
        if (write) writes.push(write);
      }
    };
    try {
      const { transactionId: id, changeId } = await node.replica.transact(work, { by });
      if (changeId) this.#model.commit({ id, actor: `app ${by}`, micros, isUndone: false }, writes);
      return writes;
    } catch (error) {
      if (error instanceof ReplicaError && error.code === "unique_violation") return [];
      throw error;
    }
  }

  async #create(node: TestNode, tx: Transaction, returning: Uuid | undefined): Promise<ModelWrite> {
    const before = returning ? this.#model.held(returning) : { stock: 0 };
    const attributes = {
      kind: "product",
      area: (before as FlatEntry).area ?? (node === this.site ? "shop" : this.#pick(["shop", "all"])),
      price: this.#below(9),
      stock: this.#below(50),
      tags: ["a", "b"].slice(this.#below(3)),
      size: { s: this.#below(9) },
      ...(this.#below(3) === 0 && { code: this.#below(3) }),
    };
    const uuid = await tx.create(attributes, returning ? { uuid: returning, again: true } : {});
    const { stock, ...values } = {
      ...Object.fromEntries(Object.keys(before).map((name) => [name, undefined])),
      ...flatEntry(attributes),
    };
    return { uuid, action: "created", values, amount: Number(stock) - Number(before.stock), isAssignment: true };
  }

  async #change(
    node: TestNode,
    tx: Transaction,
    uuid: Uuid,
    disputed: ReadonlySet<string>,
  ): Promise<ModelWrite | undefined> {
    const attributes = (await productsIn(tx).get(uuid))?.attributes;
    if (attributes === undefined || (node === this.site && attributes.area !== "shop")) return undefined;
    if (this.#below(7) === 0 && node.replica.status().history?.enabled) {
      await tx.delete(uuid);
      return { uuid, action: "deleted", values: {}, amount: 0, isAssignment: false };
    }
    const changes = this.#changes(node);
    await tx.modify(uuid, changes);
    const [{ stock: had, ...before }, { stock: has, ...after }] = [
      flatEntry(attributes),
      flatEntry((await productsIn(tx).get(uuid))?.attributes ?? {}),
    ];
    const names = Object.keys({ ...before, ...after }).filter((name) => before[name] !== after[name]);
    const repeated = fieldsNamedBy(changes).filter((name) => !names.includes(name) && !disputed.has(`${uuid} ${name}`));
    if (names.length + repeated.length === 0 && had === has) return undefined;
    note("repeated values", repeated.length);
    const values = Object.fromEntries(names.map((name) => [name, after[name]]));
    return {
      uuid,
      action: "changed",
      values,
      repeats: Object.fromEntries(repeated.map((name) => [name, after[name]])),
      amount: Number(has) - Number(had),
      isAssignment: typeof changes.stock === "number",
    };
  }

  #changes(node: TestNode): AttributeChanges {
    return this.#pick<AttributeChanges>([
      { price: this.#below(9) },
      { note: this.#pick(["x", "y", REMOVE]) },
      { code: this.#pick([0, 1, 2, REMOVE]) },
      { code: this.#pick([0, 1, 2, REMOVE]), price: this.#below(9) },
      { similar: this.#pick([...this.#model.uuids, REMOVE]) },
      { tags: { [this.#pick(["add", "remove"])]: [this.#pick(["a", "b", "c"])] } },
      {
        size: this.#pick([{ set: { [this.#pick(["s", "m"])]: this.#below(9) } }, { remove: [this.#pick(["s", "m"])] }]),
      },
      { stock: { increment: 1 + this.#below(9) } },
      // Only one node sets counters, because two concurrent assignments do not add up in a restored entry.
      { stock: node === this.nodes[0] ? this.#below(50) : { increment: -1 - this.#below(9) } },
    ]);
  }

  /**
   * Reverts a write on the site. A site lacks the full nodes' history records, but can always revert its own latest
   * write.
   */
  async #undoAtSite(): Promise<void> {
    const regular = this.#model.uuids.filter((uuid) => this.#isRegular(uuid));
    const writes = await this.#write(this.site);
    const latest = this.#model.transactions.at(-1);
    const isPlain = writes.every(({ action, uuid }) => action === "created" || regular.includes(uuid));
    if (latest?.id && writes.length > 0 && isPlain) {
      await this.#revert([this.site], { transactions: [latest.id] }, [latest]);
      note("reverts at the site");
    }
    await this.#settle();
  }

  async #revertSomething(): Promise<void> {
    const recorded = this.#model.transactions.filter(({ id, micros }) => id && micros > this.#revertibleAfter);
    if (recorded.length === 0) return;
    const [single, { actor, micros }] = [this.#pick(recorded.slice(-6)), this.#pick(recorded)];
    const [filter, selected] =
      this.#below(2) === 0
        ? [{ transactions: [single.id as string] }, [single]]
        : [
            { by: actor, since: { ts: micros } },
            recorded.filter((one) => one.actor === actor && one.micros >= micros && !one.turns),
          ];
    const reverters = this.#recording.slice(this.#below(this.#recording.length));
    if (reverters.length > 1) note("reverts on several nodes at once");
    await this.#revert(reverters, filter, selected);
    await this.#settle();
    const again = await this.#pick(this.#recording).replica.revert(filter);
    expect(again.revert, "the same revert writes nothing the second time").toBeUndefined();
  }

  async #revert(
    reverters: readonly TestNode[],
    filter: HistoryFilter,
    selected: readonly ModelTransaction[],
  ): Promise<void> {
    const micros = this.#tick();
    const before = new Map(this.#model.uuids.map((uuid) => [uuid, this.#model.shown(uuid)]));
    const { turns, intentions } = this.#model.revert(selected, micros);
    if ([...turns.values()].includes(false)) note("reverts of reverts");
    let outcome: RevertOutcome | undefined;
    for (const { replica } of reverters) {
      const plan = await replica.revert(filter, { dryRun: true });
      outcome = await replica.revert(filter, { by: "ann" });
      expect({ ...outcome, revert: undefined }).toEqual(plan);
      expect(outcome.transactions.map(({ id }) => id)).toEqual(selected.map(({ id }) => id));
      const id = outcome.revert?.id;
      if (id) this.#model.transactions.push({ id, actor: "app ann", micros: this.#micros, isUndone: false, turns });
      this.#tick();
    }
    const skipped = outcome?.skippedEntries ?? [];
    // An unrecorded write in the selected period may belong to the selected actor, so its value must not be restored.
    const sinceMicros = filter.since && "ts" in filter.since ? filter.since.ts : Number.POSITIVE_INFINITY;
    const inGap = [...intentions].flatMap(([uuid, one]) => (one.unrecordedMicros >= sinceMicros ? uuid : []));
    const unrecorded = skipped.flatMap(({ reason, uuid }) => (reason === "unrecorded" ? uuid : []));
    expect(unrecorded.toSorted(), "the entries that are skipped as unrecorded").toEqual(inGap.toSorted());
    for (const uuid of inGap) {
      intentions.get(uuid)?.skip();
      intentions.delete(uuid);
      this.#blocked.add(uuid);
    }
    const blocked = skipped.filter(({ reason }) => reason === "rejected" || reason === "referenced");
    for (const [uuid, { apply, skip }] of intentions) (blocked.some((one) => one.uuid === uuid) ? skip : apply)();
    for (const { uuid, reason } of blocked) {
      this.#blocked.add(uuid);
      note(reason === "rejected" ? "rejected entries" : "referenced entries");
    }
    for (const [uuid, intention] of intentions) {
      const isBlocked = blocked.some((one) => one.uuid === uuid);
      expect(this.#isHindered(uuid, before.get(uuid), intention), `whether a constraint blocks ${uuid}`).toBe(
        isBlocked,
      );
    }
    for (const { action, uuid } of reverters.length > 1 ? (outcome?.entries ?? []) : [])
      if (action === "created") this.#returnedTwice.add(uuid);
    note("returned entries", outcome?.returned);
    note("deleted entries", outcome?.deleted);
  }

  /**
   * Returns whether an entry would get a unique value that another entry has, or would be deleted while it is still
   * referenced.
   */
  #isHindered(uuid: Uuid, before: FlatEntry | undefined, { shown }: Intention): boolean {
    const others = this.#model.uuids.map((other): FlatEntry => (other !== uuid && this.#model.shown(other)) || {});
    if (shown === undefined) return before !== undefined && others.some(({ similar }) => similar === uuid);
    return shown.code !== undefined && shown.code !== before?.code && others.some(({ code }) => code === shown.code);
  }

  async #check(when: string): Promise<void> {
    const expected = new Map(this.#model.uuids.map((uuid) => [uuid, this.#model.shown(uuid)]));
    for (const node of [...this.nodes, this.site])
      for (const [uuid, values] of expected) {
        const entry = await kindsAt<typeof kinds>(node).product.get(uuid);
        expect(entry && flatEntry(entry.attributes), `${uuid} on ${node.name} ${when}`).toEqual(values);
      }
    this.#moments.push([this.#tick(), expected]);
  }

  /** Checks the list of transactions, and every point-in-time read that is marked as complete. */
  async #checkPast(hasExpired: boolean): Promise<void> {
    const recorded = this.#model.transactions.filter(
      ({ id, micros }) => id && (!hasExpired || micros > this.#micros - 7 * DAY_MS * 1_000),
    );
    for (const { replica } of this.nodes) {
      const { transactions } = await replica.history({ oldestFirst: true, limit: 1_000, entriesMax: 0 });
      expect(transactions.map(({ id, by, isReverted, revert }) => [id, by, !revert && isReverted])).toEqual(
        recorded.map(({ id, actor, isUndone }) => [id, actor, isUndone]),
      );
    }
    for (const [ts, entries] of this.#moments)
      for (const uuid of this.#model.uuids.filter(() => this.#below(3) === 0)) {
        const found = await this.#pick(this.nodes).replica.lookup(uuid, { at: { ts } });
        const [isComplete, values] =
          found.kind === "live" ? [found.entry.isComplete, flatEntry(found.entry.attributes)] : [found.isComplete];
        expect(
          isComplete || hasExpired || this.hasGaps || this.#returnedTwice.has(uuid),
          `${uuid} is complete at ${ts}`,
        ).toBe(true);
        if (isComplete || !(hasExpired || this.hasGaps)) expect(values, `${uuid} at ${ts}`).toEqual(entries.get(uuid));
        note(isComplete ? "complete reads of the past" : "incomplete reads of the past");
      }
  }
}

test("after random reverts, every node matches a replay of the transactions that were not reverted", async () => {
  const property = fc.property(fc.noShrink(fc.integer()), fc.noShrink(fc.boolean()), async (seed, hasGaps) => {
    const options = { attributes: {}, kinds, history: true, chunk: undefined };
    const nodes = (await topology(["hub", "b", "c"], options)) as unknown as FullNodes;
    const site = await testNode("shop", options);
    try {
      admit(nodes[0], [site]);
      await follow(site, nodes[0]);
      await new World(seed, nodes, site, hasGaps).run();
    } finally {
      await closeAll([...nodes, site]);
    }
  });
  await fc.assert(property, { numRuns: RUNS });
  expect(SITUATIONS.filter((situation) => !reached.get(situation))).toEqual([]);
});
