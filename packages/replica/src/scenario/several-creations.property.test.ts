import { randomUuid, type Uuid } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type AttributeChanges, type Entry, REMOVE, type Schema } from "../index.js";
import {
  closeAll,
  expectConverged,
  heal,
  pullOnce,
  refreshFrom,
  type TestNode,
  topology,
} from "../testing/test-topology.js";
import { conflictsOf, expectSameViews, viewsOf } from "../testing/views.js";

const NODES = 3;
const ONE = randomUuid<Uuid>(new Uint8Array(16).fill(9));
const schema: Schema = { sales: { merge: "counter" }, tags: { merge: "set" }, options: { merge: "map" } };

/** The locations in an entry that the application writes to. */
const PLACES = ["title", "option", "tag x", "tag y", "sales", "entry"] as const;
type Place = (typeof PLACES)[number];

type Step =
  | { readonly kind: "write" | "remove"; readonly at: number; readonly place: Place }
  | { readonly kind: "pull"; readonly at: number; readonly from: number };

const at = fc.nat(NODES - 1);
const attribute = fc.constantFrom(...PLACES.slice(0, -1));
const step: fc.Arbitrary<Step> = fc.oneof(
  { weight: 10, arbitrary: fc.record({ kind: fc.constant("write" as const), at, place: attribute }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant("remove" as const), at, place: attribute }) },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant("remove" as const), at, place: fc.constant("entry" as const) }),
  },
  { weight: 6, arbitrary: fc.record({ kind: fc.constant("pull" as const), at, from: at }) },
);

/** A write, together with the events that its replica had seen at the time. Later events have later timestamps. */
interface Event {
  readonly place: Place;
  /**
   * A value that is unique to this event, or `undefined` for a removal. Each increment uses its own base-4 digit, so
   * that the total shows how often it was counted.
   */
  readonly value: number | undefined;
  readonly known: ReadonlySet<Event>;
}

const ROUNDS = Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 60);

test("writes to one UUID from several nodes merge into one entry with no duplicated, lost or resurrected values", async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 4, maxLength: 30, size: "max" }), async (steps) => {
      const nodes = await topology(["a", "b", "c"], { attributes: schema });
      const history = new History(nodes);
      for (const item of steps) await history.play(item);
      await heal(nodes);
      await expectConverged(nodes);
      await expectSameViews(nodes);
      const [node] = nodes as [TestNode];
      const listed = (await conflictsOf(node)).flatMap(({ losers }) => losers.map((loser) => loser.value));
      history.expectKept(await node.replica.get(ONE), listed);
      // A refreshed node must return the same entry, and so must a node that has purged its tombstones.
      const [, copy, purged] = nodes as [TestNode, TestNode, TestNode];
      await refreshFrom(copy, node);
      for (const { clock } of nodes) clock.micros += 8 * 86_400_000_000;
      await heal(nodes);
      const before = await viewsOf(purged);
      await purged.replica.purge();
      expect(await viewsOf(purged), "a purge changes nothing that readers see").toEqual(before);
      for (const { replica } of nodes) await replica.purge();
      await expectSameViews(nodes);
      await closeAll(nodes);
    }),
    { numRuns: ROUNDS },
  );
});

class History {
  readonly #nodes: readonly TestNode[];
  readonly #known: readonly Set<Event>[];
  readonly #events: Event[] = [];

  constructor(nodes: readonly TestNode[]) {
    this.#nodes = nodes;
    this.#known = nodes.map(() => new Set());
  }

  async play(item: Step): Promise<void> {
    const now = Math.max(...this.#nodes.map(({ clock }) => clock.micros)) + 1_000;
    for (const { clock } of this.#nodes) clock.micros = now;
    const node = this.#nodes[item.at] as TestNode;
    const known = this.#known[item.at] as Set<Event>;
    if (item.kind !== "pull") return this.#write(node, known, item.place, item.kind === "write");
    if (item.at === item.from) return;
    await pullOnce(node, this.#nodes[item.from] as TestNode);
    for (const event of this.#known[item.from] as Set<Event>) known.add(event);
  }

  async #write({ replica }: TestNode, known: Set<Event>, place: Place, isValue: boolean): Promise<void> {
    if (place === "sales" && !isValue) return;
    const number = this.#events.filter((event) => event.place === place).length;
    const value = isValue ? (place === "sales" ? 4 ** number : number) : undefined;
    const { result: isWritten } = await replica.transact(async (transaction) => {
      const { kind } = await transaction.lookup(ONE);
      if (kind === "absent" && isValue) await transaction.create({}, { uuid: ONE });
      else if (kind !== "live") return false;
      if (place === "entry") await transaction.delete(ONE);
      else await transaction.modify(ONE, changesOf(place, value));
      return true;
    });
    if (!isWritten) return;
    const event: Event = { place, value, known: new Set(known) };
    known.add(event);
    this.#events.push(event);
  }

  /** @param listed the values that are listed in conflicts. */
  expectKept(entry: Entry | undefined, listed: readonly unknown[]): void {
    const deletions = this.#events.filter(({ place }) => place === "entry");
    const isKept = (event: Event): boolean => !deletions.some(({ known }) => known.has(event));
    const isNeverDeleted = deletions.length === 0;
    const writesTo = (place: Place): Event[] => this.#events.filter((event) => event.place === place);
    /** Returns the writes that no later write or deletion had seen. */
    const standing = (place: Place): Event[] => {
      const all = writesTo(place);
      return all.filter((event) => isKept(event) && !all.some(({ known }) => known.has(event)));
    };
    if (isNeverDeleted) expect(entry !== undefined, "the entry is there").toBe(this.#events.length > 0);

    const { title, options, tags, sales } = (entry?.attributes ?? {}) as Partial<Shown>;
    for (const event of writesTo("sales")) {
      const times = Math.floor((sales ?? 0) / (event.value as number)) % 4;
      expect(times, `times that ${event.value} counts`).toBeLessThanOrEqual(isKept(event) ? 1 : 0);
      if (isNeverDeleted) expect(times, `times that ${event.value} counts`).toBe(1);
    }
    for (const [place, value] of [["title", title] as const, ["option", options?.k] as const]) {
      const values = standing(place).map((event) => event.value);
      expect([undefined, ...values], `${place} shows what stands`).toContain(value);
      if (values.at(-1) !== undefined && isNeverDeleted) expect(value, `${place} shows the newest`).toBe(values.at(-1));
      const others = values.filter((one) => one !== undefined && one !== value);
      if (isNeverDeleted) expect(listed, `${place} lists the others`).toEqual(expect.arrayContaining(others));
    }
    for (const [place, element] of [["tag x", "x"] as const, ["tag y", "y"] as const]) {
      const isShown = tags?.includes(element) ?? false;
      const isAddition = ({ value }: Event): boolean => value !== undefined;
      if (isShown) expect(standing(place).some(isAddition), `${element} was added, and not removed`).toBe(true);
      const isOnlyAdded = writesTo(place).length > 0 && writesTo(place).every(isAddition);
      if (isOnlyAdded && isNeverDeleted) expect(isShown, `${element} was added`).toBe(true);
    }
  }
}

interface Shown {
  readonly title: number;
  readonly options: { readonly k?: number };
  readonly tags: readonly string[];
  readonly sales: number;
}

const changesOf = (place: Exclude<Place, "entry">, value: number | undefined): AttributeChanges => {
  if (place === "title") return { title: value ?? REMOVE };
  if (place === "sales") return { sales: { increment: value as number } };
  if (place === "option") return { options: value === undefined ? { remove: ["k"] } : { set: { k: value } } };
  return { tags: { [value === undefined ? "remove" : "add"]: [place.slice(-1)] } };
};
