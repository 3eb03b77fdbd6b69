import { parseUuid, type Uuid } from "@concordat/crdt";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Schema } from "../index.js";
import { closeAll, expectConverged, heal, pullOnce, type TestNode, topology } from "../testing/test-topology.js";
import { expectSameViews, viewsOf } from "../testing/views.js";

const [ONE, OTHER, REFERRING] = [1, 2, 3].map((n) => parseUuid(`00000000-0000-4000-8000-00000000000${n}`) as Uuid) as [
  Uuid,
  Uuid,
  Uuid,
];
const schema: Schema = {
  owner: { reference: true },
  others: { reference: true, merge: "set" },
  sales: { merge: "counter" },
};

/**
 * A creation, deletion or update of an entry, together with the events that its writer had seen. Later events have
 * later timestamps.
 */
interface Event {
  readonly kind: "create" | "delete" | "rename" | "count";
  readonly uuid: Uuid;
  readonly number: number;
  readonly known: ReadonlySet<Event>;
}

const node = fc.nat(2);
const step = fc.oneof(
  { weight: 5, arbitrary: fc.record({ kind: fc.constant("pull" as const), at: node, from: node }) },
  {
    weight: 12,
    arbitrary: fc.record({
      kind: fc.constantFrom("delete" as const, "rename" as const, "count" as const),
      at: node,
      uuid: fc.constantFrom(ONE, OTHER),
      isPut: fc.boolean(),
    }),
  },
);

const ROUNDS = Number(process.env.CONCORDAT_PROPERTY_RUNS ?? 60);

test("a deleted entry that is restored on several nodes exists once under its UUID, and references to it stay valid", async () => {
  await fc.assert(
    fc.property(fc.array(step, { minLength: 6, maxLength: 30, size: "max" }), async (steps) => {
      const nodes = await topology(["a", "b", "c"], { attributes: schema });
      const known = nodes.map(() => new Set<Event>());
      await (nodes[0] as TestNode).replica.create({ owner: ONE, others: [ONE, OTHER] }, { uuid: REFERRING });
      await heal(nodes);
      const tick = (): void => {
        const now = Math.max(...nodes.map(({ clock }) => clock.micros)) + 1_000;
        for (const { clock } of nodes) clock.micros = now;
      };
      for (const [number, item] of steps.entries()) {
        tick();
        const [{ replica }, seen] = [nodes[item.at] as TestNode, known[item.at] as Set<Event>];
        if (item.kind === "pull") {
          if (item.from === item.at) continue;
          await pullOnce(nodes[item.at] as TestNode, nodes[item.from] as TestNode);
          for (const event of known[item.from] as Set<Event>) seen.add(event);
        } else {
          const { uuid } = item;
          const isThere = livesIn(seen, uuid).length > 0;
          const kind = isThere ? item.kind : "create";
          const given = { name: number, sales: 100 };
          if (kind === "delete") await replica.delete(uuid);
          else if (kind === "rename") await replica.modify(uuid, { name: number });
          else if (kind === "count") await replica.modify(uuid, { sales: { increment: 1 } });
          else if (item.isPut) await replica.transact((transaction) => transaction.put(uuid, given, { again: true }));
          else await replica.create(given, { uuid, again: true });
          seen.add({ kind, uuid, number, known: new Set(seen) });
        }
        await expectAsKnown(nodes[item.at] as TestNode, seen);
      }
      tick();
      await heal(nodes);
      await expectConverged(nodes);
      await expectSameViews(nodes);
      const all = new Set(known.flatMap((events) => [...events]));
      for (const one of nodes) await expectAsKnown(one, all);
      const before = await viewsOf(nodes[0] as TestNode);
      for (const { clock } of nodes) clock.micros += 8 * 86_400_000_000;
      await heal(nodes);
      for (const { replica } of nodes) await replica.purge();
      await expectConverged(nodes);
      for (const one of nodes) expect(await viewsOf(one), "after a purge").toEqual(before);
      await closeAll(nodes);
    }),
    { numRuns: ROUNDS },
  );
});

const eventsOf = (events: ReadonlySet<Event>, uuid: Uuid): Event[] =>
  [...events].filter((event) => event.uuid === uuid).sort((left, right) => left.number - right.number);

/** Returns the create events for a UUID that are still live because no deletion had seen them, earliest first. */
const livesIn = (events: ReadonlySet<Event>, uuid: Uuid): Event[] => {
  const own = eventsOf(events, uuid);
  const isLive = (life: Event): boolean => !own.some(({ kind, known }) => kind === "delete" && known.has(life));
  return own.filter((event) => event.kind === "create" && isLive(event));
};

const expectAsKnown = async ({ replica }: TestNode, events: ReadonlySet<Event>): Promise<void> => {
  const there = [ONE, OTHER].filter((uuid) => livesIn(events, uuid).length > 0);
  for (const uuid of [ONE, OTHER]) {
    const isThere = there.includes(uuid);
    const lookup = await replica.lookup(uuid);
    expect(lookup.kind === "live").toBe(isThere);
    if (lookup.kind === "live") expect(lookup.entry.attributes).toEqual(expectedOf(events, uuid));
  }
  const referring = (await replica.get(REFERRING))?.attributes;
  expect(referring).toEqual({
    ...(there.includes(ONE) && { owner: ONE }),
    ...(there.length > 0 && { others: there }),
  });
  expect(await replica.count()).toBe(1 + there.length);
};

/**
 * Computes the attributes that readers should see. If a UUID was created several times, each creation has its own
 * stored state. A write goes into the earliest live state that its writer had, and removes the values that it replaces
 * from the other states.
 */
const expectedOf = (events: ReadonlySet<Event>, uuid: Uuid): unknown => {
  const lives = livesIn(events, uuid);
  const own = eventsOf(events, uuid);
  const lifeOf = (event: Event): Event | undefined => (event.kind === "create" ? event : livesIn(event.known, uuid)[0]);
  const names = lives.flatMap((life) => {
    const isHere = (event: Event): boolean => event === life || livesIn(event.known, uuid).includes(life);
    const here = own.filter((event) => ["create", "rename"].includes(event.kind) && isHere(event));
    const newest = here.findLast((event) => !here.some(({ known }) => known.has(event)));
    return newest && lifeOf(newest) === life ? newest.number : [];
  });
  const counted = own.filter((event) => event.kind === "count" && lives.includes(lifeOf(event) as Event));
  return { ...(names.length > 0 && { name: Math.max(...names) }), sales: 100 + counted.length };
};
