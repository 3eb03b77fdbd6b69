import type { Uuid } from "@concordat/crdt";
import type { Storage } from "@concordat/storage";
import { expect } from "vitest";
import { outcomeOf } from "../api/failed-outcome.js";
import {
  type AttributeChanges,
  defineKinds,
  type KindReplica,
  ReplicaError,
  type SkippedEntry,
  type Transaction,
} from "../index.js";
import { goBack, photographDiskAlone } from "./disks.js";
import { DAY_MS } from "./history-nodes.js";
import { differences, type Effect, replay } from "./plain-replay.js";
import { admit, follow, give } from "./sites.js";
import { closeAll, expectSound, heal, pullOnce, type TestNode, testNode, topology } from "./test-topology.js";
import type { Cut } from "./wire.js";

const KINDS = defineKinds({
  order: {
    area: { type: "string", fixed: false },
    code: { type: "string", unique: true },
    status: { type: "string" },
    tags: { merge: "set", type: "string" },
    stock: { merge: "counter" },
  },
  line: {
    area: { type: "string" },
    order: { reference: "order", required: true, belongs: "cascade" },
    status: { type: "string" },
    tags: { merge: "set", type: "string" },
    stock: { merge: "counter" },
  },
});

const TAGS = ["a", "b", "c"];

interface Done {
  /**
   * An actor name that is unique to this transaction, so that the transaction can be selected even after its ID has
   * changed.
   */
  readonly by: string;
  readonly micros: number;
  readonly effects: readonly Effect[];
  readonly isRevertible: boolean;
  isReverted?: boolean;
}

export interface Verdicts {
  exact: number;
  declined: number;
  reverts: number;
  restores: number;
  completeReads: number;
}

/**
 * Two full nodes and two sites that replicate only on request, with a list of their transactions. All clocks advance
 * together, so the list is in timestamp order.
 */
export class UnequalCluster {
  readonly entries: Uuid[] = [];
  readonly log: string[] = [];
  readonly #lines = new Set<Uuid>();
  readonly #done: Done[] = [];
  /** The attributes that were reported as skipped or in conflict, by entry. The name "" stands for the whole entry. */
  readonly #named = new Map<Uuid, Set<string>>();
  /** The time of the first write whose result cannot be predicted by replaying the transactions up to that time. */
  #firstRepairMicros = Number.POSITIVE_INFINITY;
  #expiredMicros = 0;
  #photograph: Storage | undefined;

  private constructor(
    readonly nodes: [hq: TestNode, hq2: TestNode, north: TestNode, south: TestNode],
    private readonly verdicts: Verdicts,
  ) {}

  static async open(verdicts: Verdicts): Promise<UnequalCluster> {
    const options = { attributes: {}, kinds: KINDS, history: true, chunk: { entriesMax: 3, bytesMax: 65_536 } };
    const [hq, hq2] = (await topology(["hq", "hq2"], options)) as [TestNode, TestNode];
    const sites = [await testNode("north", options), await testNode("south", options)] as const;
    for (const node of [hq, hq2]) admit(node, sites);
    for (const site of sites) await follow(site, hq);
    const cluster = new UnequalCluster([hq, hq2, ...sites], verdicts);
    const values = { area: "north", status: "new" };
    const order = await cluster.#create(hq, "order", values, false);
    await cluster.#create(hq, "line", { order, status: "new" }, false);
    await cluster.saveTwice();
    return cluster;
  }

  close(): Promise<void> {
    return closeAll(this.nodes);
  }

  tick(ms = 1_000): void {
    for (const { clock } of this.nodes) clock.micros += ms * 1_000;
  }

  /** Pulls over one of the six links. */
  async pull(link: number, cut: Cut = {}): Promise<void> {
    const [hq, hq2, north, south] = this.nodes;
    const site = link % 2 === 0 ? north : south;
    if (link % 6 < 2) await give(site, hq, cut);
    else if (link % 6 < 4) await follow(site, hq, cut);
    else await (link % 2 === 0 ? pullOnce(hq, hq2, cut) : pullOnce(hq2, hq, cut));
  }

  /**
   * Pulls over all links. The second round delivers the automatic writes that the full nodes made during the first
   * round.
   */
  async meet(rounds = 2): Promise<void> {
    for (let round = 0; round < rounds; round += 1) for (const link of [0, 1, 4, 5, 4, 2, 3]) await this.pull(link);
  }

  /** Saves the same new order on both full nodes before either has received it from the other. */
  async saveTwice(): Promise<void> {
    const registers = { code: `saved ${this.#done.length}`, area: "north", status: "new" };
    const uuids = new Set<Uuid>();
    for (const { replica } of this.nodes.slice(0, 2)) {
      this.tick();
      const { order } = (replica as KindReplica<typeof KINDS>).kinds;
      uuids.add(await order.save({ ...registers, tags: TAGS }));
    }
    this.entries.push(...uuids);
    this.#add(
      [...uuids].map((uuid) => ({ uuid, exists: true, registers, added: TAGS })),
      false,
    );
    await this.meet(1);
  }

  async addLine(node: TestNode, order: Uuid): Promise<void> {
    if (!this.#lines.has(order) && (await node.replica.get(order)))
      await this.#create(node, "line", { order, status: "new" }, true);
  }

  async #create(node: TestNode, kind: string, values: Record<string, string>, isRevertible: boolean): Promise<Uuid> {
    this.tick();
    const create = (tx: Transaction) => tx.create({ kind, ...values, tags: TAGS, stock: 10 });
    const { result: uuid } = await node.replica.transact(create, { by: this.#nextActor });
    this.entries.push(uuid);
    if (kind === "line") this.#lines.add(uuid);
    this.#add([{ uuid, exists: true, registers: values, added: TAGS, assigned: 10 }], isRevertible);
    return uuid;
  }

  /** Modifies an entry, unless the node lacks it or rejects the write. */
  async modify(node: TestNode, changes: AttributeChanges, effect: Effect): Promise<void> {
    const isOfOrder = "code" in changes || "area" in changes;
    if (isOfOrder && this.#lines.has(effect.uuid)) return;
    if (await this.#transact(node, (tx) => tx.modify(effect.uuid, changes))) this.#add([effect], true);
  }

  /** Removes a tag that nobody else has removed, so that the order of the writes does not matter. */
  async removeTag(node: TestNode, uuid: Uuid, choice: number): Promise<void> {
    const removed = this.#effects(this.#done).flatMap((one) => (one.uuid === uuid && one.removed) || []);
    const tags = ((await node.replica.get(uuid))?.attributes.tags ?? []) as readonly string[];
    const left = tags.filter((tag) => !removed.includes(tag));
    const tag = left[choice % left.length];
    if (tag) await this.modify(node, { tags: { remove: [tag] } }, { uuid, removed: [tag] });
  }

  async delete(node: TestNode, uuid: Uuid): Promise<void> {
    const before = await this.#liveAt(node);
    if (!(await this.#transact(node, (tx) => tx.delete(uuid)))) return;
    const after = await this.#liveAt(node);
    this.#add(
      before.filter((one) => !after.includes(one)).map((one) => ({ uuid: one, exists: false })),
      true,
    );
  }

  /** Reverts a transaction that the node has received, preferring deletions. */
  async revert(node: TestNode, choice: number): Promise<void> {
    const known = new Set((await node.replica.history({ entriesMax: 0 })).transactions.map(({ by }) => by));
    const candidates = this.#done.filter(({ by, isRevertible }) => isRevertible && known.has(`app ${by}`));
    const deletions = candidates.filter(({ effects }) => effects[0]?.exists === false).slice(-2);
    const pool = choice % 2 === 0 && deletions.length > 0 ? deletions : candidates;
    const target = pool[(choice >> 1) % pool.length];
    if (target === undefined) return;
    this.#firstRepairMicros = Math.min(this.#firstRepairMicros, node.clock.micros);
    const { returned, skippedEntries } = await node.replica.revert({ by: `app ${target.by}` });
    target.isReverted = true;
    this.verdicts.reverts += 1;
    this.verdicts.restores += returned;
    this.log.push(`  reverts ${target.by}: ${returned} returned, ${this.#describe(skippedEntries)}`);
  }

  /** Resolves a deletion conflict or a conflict on `status` by keeping the losing value. */
  async keepLoser(node: TestNode, choice: number): Promise<void> {
    const { conflicts } = await node.replica.conflicts();
    const some = conflicts.filter(({ kind, attribute }) => kind === "deletion" || attribute === "status");
    const conflict = some[choice % some.length];
    if (conflict === undefined) return;
    const before = await this.#liveAt(node);
    await node.replica.resolveConflict(conflict.id, { action: "keep-loser" });
    this.#firstRepairMicros = Math.min(this.#firstRepairMicros, node.clock.micros);
    const effects: Effect[] = [];
    for (const uuid of await this.#liveAt(node)) {
      const { status, code, area } = (await this.#valuesAt(node, uuid)) ?? {};
      if (!before.includes(uuid)) effects.push({ uuid, exists: true, confirmed: { status, code, area } });
      else if (uuid === conflict.uuid)
        effects.push({ uuid, ...(conflict.attribute ? { registers: { status } } : { confirmed: { code } }) });
    }
    this.#add(effects, false);
  }

  /**
   * Alternates between taking a snapshot of the second full node, and rolling that node back to the snapshot. The
   * node's writes are replicated before the rollback.
   */
  async rollBack(): Promise<void> {
    const [hq, hq2, ...sites] = this.nodes;
    if (this.#photograph) {
      await pullOnce(hq, hq2);
      this.nodes[1] = await goBack(hq2, this.#photograph);
    }
    this.#photograph = this.#photograph ? undefined : await photographDiskAlone(hq2);
    admit(this.nodes[1], sites);
  }

  /** Runs `work` while the clock of the second full node is a year ahead, and lets the node correct its timestamps. */
  async whileAhead(work: (node: TestNode) => Promise<void>): Promise<void> {
    const [hq, hq2] = this.nodes;
    // Corrected timestamps preserve only the order of the writes, so a point-in-time read cannot target them.
    this.#firstRepairMicros = Math.min(this.#firstRepairMicros, hq.clock.micros);
    hq2.clock.micros += 365 * DAY_MS * 1_000;
    await work(hq2).finally(() => {
      hq2.clock.micros -= 365 * DAY_MS * 1_000;
    });
    await pullOnce(hq2, hq);
    await pullOnce(hq, hq2);
  }

  /**
   * Checks the cluster, and then lets all history records and tombstones expire. The expiry must not change any entry.
   */
  async expire(): Promise<void> {
    await this.check();
    const [hq, hq2] = this.nodes;
    const before = await this.#allAt(hq);
    this.tick(15 * DAY_MS);
    this.#expiredMicros = hq.clock.micros;
    this.#photograph = undefined;
    await heal([hq, hq2]);
    for (const { replica } of this.nodes) await outcomeOf(replica.purge());
    await this.meet(1);
    expect(await this.#allAt(hq), "after the purge").toEqual(before);
  }

  /** Runs every revert again on a full node, as the manual recommends, and compares each entry with a simple replay. */
  async check(): Promise<void> {
    const [hq] = this.nodes;
    await this.#expectAtRest();
    const reverted = new Set(this.#done.flatMap(({ by, isReverted }) => (isReverted ? `app ${by}` : [])));
    const listed = (await hq.replica.history({ entriesMax: 0, limit: 1_000 })).transactions;
    const transactions = listed.filter(({ by }) => reverted.has(by)).map(({ id }) => id);
    this.tick();
    const skipped = transactions.length > 0 ? (await hq.replica.revert({ transactions })).skippedEntries : [];
    this.log.push(`hq runs every revert again: ${this.#describe(skipped)}`);
    await this.#expectAtRest();
    // Do not exempt an attribute that the revert skipped because a later write changed it. The replay also expects the
    // later value to be kept.
    for (const { uuid, reason, attributes } of skipped)
      if (reason !== "changed-since" || attributes.length === 0) this.#name(uuid, attributes);
    for (const { uuid, attribute } of (await hq.replica.conflicts()).conflicts)
      this.#name(uuid, attribute ? [attribute] : []);
    const inForce = this.#effects(this.#done.filter(({ isReverted }) => !isReverted));
    for (const uuid of this.entries) {
      const actual = await this.#valuesAt(hq, uuid);
      const wrong = this.#differences(uuid, actual, inForce);
      const named = this.#named.get(uuid);
      const unnamed = wrong.filter((name) => !named?.has(name) && !named?.has(""));
      expect(unnamed, `entry ${this.entries.indexOf(uuid)} is ${JSON.stringify(actual)}`).toEqual([]);
      this.verdicts[wrong.length === 0 ? "exact" : "declined"] += 1;
    }
    await this.#expectEarlierReads();
  }

  async #expectEarlierReads(): Promise<void> {
    const [{ replica }] = this.nodes;
    for (const { by, effects, micros } of this.#done) {
      const uuid = effects[0]?.uuid;
      if (uuid === undefined || micros >= this.#firstRepairMicros) continue;
      const past = await replica.lookup(uuid, { at: { ts: micros + 500 } });
      const entry = past.kind === "live" ? past.entry : undefined;
      // An entry that has been purged leaves no trace.
      if (!(past.kind === "live" ? past.entry : past).isComplete || (!entry && micros < this.#expiredMicros)) continue;
      const until = this.#effects(this.#done.filter((one) => one.micros <= micros));
      expect(this.#differences(uuid, entry?.attributes, until), `after ${by}: ${JSON.stringify(entry)}`).toEqual([]);
      this.verdicts.completeReads += 1;
    }
  }

  /** Expects that the nodes are equal once they have synced, and that further pulls write nothing. */
  async #expectAtRest(): Promise<void> {
    const [hq, hq2, ...sites] = this.nodes;
    await this.meet();
    const digest = await hq.replica.digest();
    await this.meet(1);
    expect([await hq.replica.digest(), await hq2.replica.digest()], "digests").toEqual([digest, digest]);
    const apart = (await hq.replica.conflicts()).conflicts.flatMap(({ kind, uuid }) =>
      kind === "creation" ? uuid : [],
    );
    for (const site of sites)
      for (const uuid of this.entries.filter((one) => !apart.includes(one))) {
        const values = await this.#valuesAt(hq, uuid);
        expect(await this.#valuesAt(site, uuid), site.name).toEqual(values?.area === site.name ? values : undefined);
      }
    await expectSound(this.nodes);
  }

  #differences(
    uuid: Uuid,
    actual: Readonly<Record<string, unknown>> | undefined,
    effects: readonly Effect[],
  ): string[] {
    return differences(actual, replay(uuid, effects), this.#lines.has(uuid) ? ["status"] : ["status", "code", "area"]);
  }

  #name(uuid: Uuid, attributes: readonly string[]): void {
    this.#named.set(uuid, new Set([...(this.#named.get(uuid) ?? []), ...(attributes.length > 0 ? attributes : [""])]));
  }

  async #transact({ replica }: TestNode, work: (tx: Transaction) => Promise<void>): Promise<boolean> {
    try {
      return (await replica.transact(work, { by: this.#nextActor })).changeId !== undefined;
    } catch (error) {
      if (error instanceof ReplicaError && EXPECTED_ERRORS.includes(error.code)) return false;
      throw error;
    }
  }

  get #nextActor(): string {
    return `t${this.#done.length}`;
  }

  #add(effects: readonly Effect[], isRevertible: boolean): void {
    const described = effects.map((effect) => JSON.stringify({ ...effect, uuid: this.entries.indexOf(effect.uuid) }));
    this.log.push(`  ${this.#nextActor}: ${described.join(" ")}`);
    this.#done.push({ by: this.#nextActor, micros: this.nodes[0].clock.micros, effects, isRevertible });
  }

  #effects(done: readonly Done[]): Effect[] {
    return done.flatMap(({ effects }) => effects);
  }

  #describe(skipped: readonly SkippedEntry[]): string {
    return `skipped [${skipped.map(({ uuid, reason, attributes }) => `${this.entries.indexOf(uuid)} ${reason} ${attributes}`)}]`;
  }

  async #valuesAt({ replica }: TestNode, uuid: Uuid): Promise<Readonly<Record<string, unknown>> | undefined> {
    const entry = await replica.get(uuid);
    return entry && { ...entry.attributes, ...entry.hiddenValues };
  }

  #allAt(node: TestNode): Promise<unknown[]> {
    return Promise.all(this.entries.map((uuid) => this.#valuesAt(node, uuid)));
  }

  async #liveAt(node: TestNode): Promise<Uuid[]> {
    const all = await this.#allAt(node);
    return this.entries.filter((_, at) => all[at] !== undefined);
  }
}

const EXPECTED_ERRORS = ["entry_not_found", "entry_deleted", "unique_violation", "area_not_writable"];
