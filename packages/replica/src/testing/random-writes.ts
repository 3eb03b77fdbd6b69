import type { Uuid } from "@concordat/crdt";
import { seededRandom } from "../../../../scripts/testing/seeded-random.js";
import { dateAt } from "../api/date-value.js";
import type { Attributes } from "../api/entry.js";
import type { Kinds } from "../api/entry-kinds.js";
import type { Random } from "../api/ports.js";
import { REMOVE } from "../api/removal.js";
import type { Schema } from "../api/schema.js";
import type { StandardSchema } from "../api/standard-schema.js";
import type { ApplicationTransaction, EntryKindWriter } from "../transaction/kind-writer.js";
import { comparableRows } from "./comparable-rows.js";
import { type ExposedStorage, exposedStorage } from "./raw-rows.js";
import { admit, follow, give } from "./sites.js";
import { closeAll, pullOnce, refreshFrom, restart, type TestNode, testNode } from "./test-topology.js";

/*
 * A seeded mix of valid and invalid transactions on two full nodes and, for most seeds, a site. The nodes pull from
 * each other in between, and change their kinds at different times, so they also receive values that their schemas
 * reject.
 */

const SHORT: StandardSchema = {
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value) => (String(value).length < 9 ? { value } : { issues: [{ message: "too long" }] }),
  },
};

const FIRST_KINDS: Kinds = {
  product: {
    area: { type: "string", fixed: false },
    number: { type: "string", unique: true },
    stock: { merge: "counter" },
    total: { type: "integer" },
    tags: { type: "string", merge: "set", index: true },
    code: { type: "string", validate: SHORT },
  },
  order: {
    area: { type: "string", index: true, fixed: false },
    number: { type: "string", required: true, unique: true },
    status: { type: "string", index: true, indexWith: ["placedAt", "quantity"] },
    quantity: { type: "integer", default: 1, index: true },
    placedAt: { type: "date", required: true, ordered: true },
    due: { type: "string", format: "day" },
    total: { type: "number" },
    note: { type: "string", stored: "n" },
    seat: { type: "integer", uniqueWith: ["area"] },
  },
  line: {
    area: { type: "string", index: true, fixed: false },
    order: { reference: "order", belongs: "cascade" },
    product: { reference: "product", indexWith: ["area"] },
    note: { type: "string", required: true },
  },
};

const SECOND_KINDS: Kinds = {
  product: { ...FIRST_KINDS.product, stock: { type: "integer" }, tags: { type: "string" }, code: { type: "string" } },
  order: {
    ...FIRST_KINDS.order,
    status: { type: "string", ordered: true, initial: "open" },
    quantity: { merge: "counter" },
    placedAt: { type: "json" },
    due: { type: "string", required: true },
    total: { type: "string" },
  },
  line: { ...FIRST_KINDS.line, note: { type: "json" } },
};

const ATTRIBUTES: readonly Schema[] = [
  {},
  { number: { index: true }, seat: { ordered: true } },
  { code: { unique: true }, product: { reference: true } },
];

const ODD_VALUES = [
  ...[undefined, undefined, undefined, null, true, 7, -0, 1.5, 2 ** 60, 2n ** 60n, Number.NaN, dateAt(Number.NaN)],
  ...["", "é", "e\u0301", "\ud800", "x".repeat(300), "2026-02-30", "2026-03-01", ["a", 1], new Uint8Array(2)],
  ...[{ increment: 0 }, { increment: 0.5 }, { increment: 2 ** 53 - 1 }, { increment: 1, by: "till" }, { add: ["a"] }],
];

const ROUNDS = 16;

/** Everything that a run has reported or stored. */
export interface WrittenRun {
  readonly outcomes: readonly string[];
  readonly rows: readonly string[];
  /** What `verify` has found. */
  readonly problems: readonly unknown[];
}

/** @param choosesUuids whether to also call `save`, and to create and refer to a few UUIDs that all nodes choose. */
export const runRandomWrites = async (seed: number, choosesUuids = false): Promise<WrittenRun> => {
  const writes = new RandomWrites(seededRandom(Math.imul(seed, 0x9e3779b1)), choosesUuids);
  const { outcomes } = writes;
  const hasSite = writes.below(4) > 0;
  const options = { kinds: FIRST_KINDS, attributes: writes.pick(ATTRIBUTES), ...(hasSite && { area: "area" }) };
  const open = (name: string): Promise<TestNode> =>
    testNode(name, {
      ...options,
      storage: exposedStorage(),
      random: seededRandom(writes.below(1e9)),
      chunk: { entriesMax: 50, bytesMax: 65_536 },
    });
  const [hub, other] = [await open("hub"), await open("other")];
  const sites = hasSite ? [await open("north")] : [];
  const nodes = [hub, other, ...sites];
  await hub.replica.setHistory({ enabled: writes.below(4) > 0 });
  await refreshFrom(other, hub);
  for (let round = 0; round < ROUNDS; round += 1) {
    for (const { clock } of nodes) clock.advance(10);
    if (round % 3 === 0) {
      admit(hub, sites);
      for (const site of sites) outcomes.push(await give(site, hub), await follow(site, hub));
      outcomes.push(JSON.stringify([await pullOnce(hub, other), await pullOnce(other, hub)]));
    }
    const node = writes.pick(nodes);
    if (writes.below(6) === 0) await restart(node, { kinds: writes.pick([FIRST_KINDS, SECOND_KINDS, SECOND_KINDS]) });
    const { entries } = await node.replica.list({ limit: 10 });
    const known = entries.map(({ attributes, uuid }) => ({ kind: String(attributes.kind), uuid }));
    // These transactions share one commit.
    await Promise.all([0, 1, 2, 3].map(() => writes.transact(node, known)));
  }
  const [rows, problems]: [string[], unknown[]] = [[], []];
  for (const { name, options, replica } of nodes) {
    problems.push(...(await replica.verify()).problems);
    for (const row of await comparableRows((options.storage as ExposedStorage).store)) rows.push(`${name} ${row}`);
  }
  await closeAll(nodes);
  return { outcomes, rows, problems };
};

interface Created {
  readonly kind: string;
  readonly uuid: Uuid;
}

class RandomWrites {
  readonly outcomes: string[] = [];

  constructor(
    private readonly random: Random,
    private readonly choosesUuids: boolean,
  ) {}

  below(count: number): number {
    return Math.floor(this.random.fraction() * count);
  }

  pick<T>(all: readonly T[]): T {
    return all[this.below(all.length)] as T;
  }

  async transact({ replica }: TestNode, known: Created[]): Promise<void> {
    const created: Created[] = [];
    try {
      await replica.transact(async (transaction) => {
        for (let left = this.below(4); left >= 0; left -= 1)
          await this.#write(transaction as unknown as ApplicationTransaction, known, created).catch((error) => {
            this.outcomes.push(`${error.code} ${error.message}`);
          });
      });
      known.push(...created);
      this.outcomes.push("committed");
    } catch (error) {
      this.outcomes.push(`${Object(error).code} ${Object(error).message}`);
    }
  }

  async #write(transaction: ApplicationTransaction, known: readonly Created[], created: Created[]): Promise<void> {
    const kind = this.pick(["product", "order", "order", "line"]);
    const writer = transaction.kinds[kind] as EntryKindWriter;
    const isChosen = (): boolean => this.choosesUuids && this.below(8) === 0;
    const recent = (wanted: string): Uuid | undefined =>
      isChosen()
        ? this.#chosenUuid(wanted)
        : this.pick([...known, ...created].filter((one) => one.kind === wanted).slice(-4))?.uuid;
    const values = (isWhole: boolean): Attributes => {
      const all = [...writer.kind.attributes.values()];
      const some = isWhole
        ? all.filter(({ rules }) => rules.required || this.below(3) > 0)
        : [this.pick(all), this.pick(all)].slice(this.below(2));
      const pairs = some.map(({ name, rules: { merge, reference, type } }) => {
        if (this.below(25) === 0) return [name, this.pick(ODD_VALUES)];
        if (reference) return [name, this.below(20) === 0 ? recent(kind) : recent(name)?.toUpperCase()];
        if (merge === "counter" && !isWhole && this.below(4) > 0) return [name, this.#increment(this.below(7) - 3)];
        return [name, this.#usualValue(name, merge ?? type)];
      });
      return Object.fromEntries(pairs);
    };
    const [uuid, dice] = [recent(kind), this.below(40)];
    const [isNamed, isSaved] = [isChosen(), isChosen()];
    if (isNamed) created.push({ kind, uuid: await writer.create(values(true), { uuid: this.#chosenUuid(kind) }) });
    else if (isSaved) created.push({ kind, uuid: await writer.save(values(true), { by: "number" }) });
    else if (uuid === undefined || dice < 8) created.push({ kind, uuid: await writer.create(values(true)) });
    else if (dice < 10) created.push({ kind, uuid: await transaction.create({ kind, ...values(true) }) });
    else if (dice < 30) await writer.modify(uuid, values(false));
    else if (dice < 34) await transaction.modify(uuid, { ...values(false), ...(dice === 30 && { extra: dice }) });
    else if (dice < 35) await transaction.modify(uuid, { kind: this.pick(["product", "unknown", REMOVE]) });
    else if (dice < 37) await writer.put(uuid, values(this.below(4) > 0), { again: true });
    else if (dice < 38) await writer.delete(uuid);
    else this.outcomes.push(`${(await writer.get(uuid))?.version} ${await writer.count()}`);
  }

  #chosenUuid(kind: string): Uuid {
    return `00000000-0000-4000-8000-0000000000${kind.length}${this.below(4)}` as Uuid;
  }

  /** Every other increment is a client's running total, which leaves a note and may be out of date. */
  #increment(amount: number): unknown {
    const { length } = this.outcomes;
    return length % 2 === 0 ? { increment: amount } : { by: `till ${length % 3}`, step: length % 50, total: amount };
  }

  #usualValue(name: string, type: unknown): unknown {
    if (name === "area") return this.pick(["north", "north", "north", "north", "all", "south"]);
    if (name === "number") return `n${this.below(150)}`;
    if (name === "due") return this.pick(["2026-01-31", "2026-02-28", "2028-02-29", "2026-05-01", "soon"]);
    if (type === "date") return this.pick([dateAt(this.below(1e12)), "2026-03-01T12:00+01:00"]);
    if (type === "set") return [this.pick(["a", "b"]), "c"];
    if (type === "integer" || type === "counter") return this.below(300) - 150;
    if (type === "number" || (type === "json" && this.below(2) === 0)) return this.below(9) / 2;
    return this.pick(["open", "paid", "Grüße", "a", "b", "long enough"]);
  }
}
