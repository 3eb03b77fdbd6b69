import type { Uuid, Value } from "@concordat/crdt";
import { seededRandom } from "../../../../../scripts/testing/seeded-random.js";
import type { Attributes } from "../../api/entry.js";
import type { Random } from "../../api/ports.js";
import { ReplicaError } from "../../api/replica-error.js";
import { NOTHING } from "../../database/key-space.js";
import { pagesIn } from "../../database/snapshot-reads.js";
import { hexadecimal } from "../../runtime/hexadecimal.js";
import type { ApplicationTransaction } from "../../transaction/kind-writer.js";
import { type ExposedStorage, exposedStorage } from "../raw-rows.js";
import { closeAll, pullOnce, refreshFrom, restart, type TestNode, testNode } from "../test-topology.js";
import { withLimits } from "../with-limits.js";
import { DECLARATIONS, type Declaration, ODD_VALUES, type SchemaVersion, schemaOf, uuidOf } from "./schemas.js";

const STEPS = 24;
const GROUPS = [uuidOf(100), uuidOf(101)];
/** A little more than half of the time for which a node keeps removals. */
const PURGE_STEP_MICROS = 4 * 86_400_000_000;

/**
 * A seeded history of changes to the sets and maps of two entries, on two nodes whose schemas may differ. The sets and
 * maps start with about `size` parts. They grow through writes, and shrink when their removals are purged.
 */
export class DrawnHistory {
  /** The outcome of every step, and from time to time all stored rows. */
  readonly log: string[] = [];
  readonly #random: Random;
  readonly #names: readonly string[];
  readonly #nodes: TestNode[] = [];
  readonly #transactionIds: string[] = [];

  constructor(
    seed: number,
    private readonly size: number,
  ) {
    this.#random = seededRandom(Math.imul(seed, 0x9e3779b1));
    const all = Object.keys(DECLARATIONS);
    // References interact with each other, so a third of the histories have several sets of references.
    const references =
      this.#below(3) === 0 ? ["members", this.#pick(["admins", "guests", "seats"])] : [this.#pick(all)];
    this.#names = [...new Set([...references, this.#pick(all)])];
  }

  async run(): Promise<void> {
    const first = await this.#open("first", "strict");
    const second = await this.#open("second", this.#pick(["strict", "loose", "loose", "registers"] as const));
    await first.replica.transact(async (transaction) => {
      for (let number = 0; number <= this.size; number += 1)
        await transaction.create({ kind: "person" }, { uuid: uuidOf(number) });
    });
    for (const uuid of GROUPS) await this.#logged(() => this.#create(first, uuid));
    await refreshFrom(second, first);
    for (let step = 1; step <= STEPS; step += 1) {
      for (const { clock } of this.#nodes) clock.advance(10);
      await this.#logged(() => this.#step(this.#pick(this.#nodes), this.#pick(GROUPS)));
      if (step % 4 === 0) await this.#pull();
      if (step % 8 === 0) await this.#logRows();
    }
  }

  async verify(): Promise<unknown[]> {
    const problems: unknown[] = [];
    for (const { replica } of this.#nodes) problems.push(...(await replica.verify()).problems);
    return problems;
  }

  close(): Promise<void> {
    return closeAll(this.#nodes);
  }

  async #open(name: string, version: SchemaVersion): Promise<TestNode> {
    const logWarning = (event: string, message: string): void => void this.log.push(`${event} ${message}`);
    const node = await testNode(name, {
      ...schemaOf(this.#names, version),
      storage: exposedStorage(),
      random: seededRandom(this.#below(1e9)),
      history: true,
      log: { debug: ignore, info: ignore, warn: logWarning, error: logWarning },
      chunk: undefined,
    });
    this.#nodes.push(node);
    return node;
  }

  #step(node: TestNode, uuid: Uuid): Promise<unknown> {
    const { replica } = node;
    switch (this.#below(36)) {
      case 0:
        return this.#changeSchema(node, uuid);
      case 1:
        return replica.delete(uuidOf(this.#below(this.size)));
      case 2:
        return replica.modify(uuid, { kind: this.#pick(["group", "team"]), ...this.#changes() });
      case 3:
        return replica.delete(uuid).then(() => this.#create(node, uuid));
      case 4:
        return replica.revert({ transactions: this.#transactionIds.slice(-2) });
      case 5:
      case 6:
        return this.#purge();
      default:
        return this.#modify(node, uuid);
    }
  }

  /** Restarts a node with another schema, and writes while its index rows are converted one entry at a time. */
  #changeSchema(node: TestNode, uuid: Uuid): Promise<void> {
    return withLimits({ pageRowsMax: 1 }, async () => {
      await restart(node, schemaOf(this.#names, this.#pick(["strict", "reindexed", "reindexed", "loose"] as const)));
      await this.#modify(node, uuid);
    });
  }

  #create({ replica }: TestNode, uuid: Uuid): Promise<unknown> {
    // The two entries start with different unique values.
    const offsetOf = (name: string): number =>
      uuid === GROUPS[0] || !/mails|aliases|seats/.test(name) ? 0 : this.size + 2;
    const values = this.#names.map((name) => [
      name,
      this.#wholeValue(name, this.size + 1 - this.#below(3), offsetOf(name)),
    ]);
    const attributes = { kind: "group", ...Object.fromEntries(values) };
    return replica.transact((transaction) => transaction.put(uuid, attributes, { again: true }));
  }

  async #modify({ replica }: TestNode, uuid: Uuid): Promise<void> {
    const { transactionId } = await replica.transact(async (transaction) => {
      for (let left = this.#below(4) === 0 ? 2 : 1; left > 0; left -= 1) {
        const writer =
          this.#below(4) === 0 ? transaction : (transaction as unknown as ApplicationTransaction).kinds.group;
        await writer?.modify(uuid, this.#changes());
      }
    });
    if (transactionId) this.#transactionIds.push(transactionId);
  }

  #changes(): Attributes {
    const names = this.#names.filter(() => this.#below(3) > 0);
    const changes = Object.fromEntries(names.map((name) => [name, this.#change(name)]));
    return this.#below(4) === 0 ? { ...changes, owner: uuidOf(this.#number()) } : changes;
  }

  #change(name: string): Value {
    if (this.#below(10) === 0) return this.#wholeValue(name, this.#number());
    const { value } = DECLARATIONS[name] as Declaration;
    const drawValue = (): Value => (this.#below(10) === 0 ? this.#pick(ODD_VALUES) : value(this.#number()));
    const draw = <T>(count: number, drawOne: () => T): T[] => Array.from({ length: count }, drawOne);
    // Some changes remove all or almost all parts.
    const [added, removed] = [this.#below(3), this.#below(8) === 0 ? 4 * this.size : this.#below(3)];
    if (!isMap(name)) return { add: draw(added, drawValue), remove: draw(removed, drawValue) };
    const drawKey = (): string => keyOf(this.#number());
    return { set: Object.fromEntries(draw(added, () => [drawKey(), drawValue()])), remove: draw(removed, drawKey) };
  }

  #wholeValue(name: string, count: number, offset = 0): Value {
    const values = Array.from({ length: count }, (_, at) => (DECLARATIONS[name] as Declaration).value(offset + at));
    return isMap(name) ? Object.fromEntries(values.map((value, at) => [keyOf(at), value])) : values;
  }

  async #pull(): Promise<void> {
    const [first, second] = this.#nodes as [TestNode, TestNode];
    this.log.push(JSON.stringify([await pullOnce(first, second), await pullOnce(second, first)]));
  }

  /** Lets the removals expire. The nodes keep pulling meanwhile, so that neither needs a refresh. */
  async #purge(): Promise<void> {
    for (let round = 0; round < 2; round += 1) {
      await this.#pull();
      for (const { clock } of this.#nodes) clock.micros += PURGE_STEP_MICROS;
      for (const { replica } of this.#nodes) this.log.push(JSON.stringify(await replica.purge()));
    }
  }

  async #logged(action: () => Promise<unknown>): Promise<void> {
    try {
      await action();
      this.log.push("done");
    } catch (error) {
      if (!(error instanceof ReplicaError)) throw error;
      this.log.push(`${error.code} ${error.message}`);
    }
  }

  async #logRows(): Promise<void> {
    for (const { name, options } of this.#nodes)
      for await (const rows of pagesIn((options.storage as ExposedStorage).store, { from: NOTHING }))
        for (const { key, value } of rows) this.log.push(`row ${name} ${hexadecimal(key)} ${hexadecimal(value)}`);
  }

  /** Draws the number of a value or a key. The highest numbers are not in the initial sets and maps. */
  #number(): number {
    return this.#below(this.size + 3);
  }

  #below(count: number): number {
    return Math.floor(this.#random.fraction() * count);
  }

  #pick<T>(all: readonly T[]): T {
    return all[this.#below(all.length)] as T;
  }
}

const ignore = (): void => undefined;

const isMap = (name: string): boolean => DECLARATIONS[name]?.rules.merge === "map";

/** UTF-8 and UTF-16 sort the last two prefixes differently. */
const keyOf = (number: number): string => `${["k", "\uffe0", "😀"][number % 3]}${number}`;
