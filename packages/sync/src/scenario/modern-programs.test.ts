// Programs that use `Temporal` and `await using`, and that must compile as they are written here.
import { type KindEntry, memoryClientStorage, openClient, subscribeDraft } from "@concordat/client";
import { connect, defineKinds, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { describe, expect, expectTypeOf, onTestFinished, test } from "vitest";
import { createSync } from "../create-sync.js";

const shared = { area: { type: "string", index: true }, room: { reference: "room" } } as const;
const kinds = defineKinds({
  room: { area: shared.area, towels: { merge: "counter", default: 0, stored: "stock" } },
  stay: {
    ...shared,
    arrival: { type: "date", ordered: true },
    day: { type: "string", format: "day", ordered: true },
    cleaned: { type: "date", merge: "set" },
  },
  repair: shared,
});

const open = () => openReplica({ storage: memoryStorage(), kinds, history: true });

const openDevice = (node: Awaited<ReturnType<typeof open>>) => {
  const rights = { user: "ann", reads: ["inn"], writes: ["inn"], kinds: ["room", "stay", "repair"] } as const;
  const route = createSync(node, { rightsOf: () => rights });
  const fetch = async (url: string, init: RequestInit) => route(new Request(url, init));
  return openClient({
    url: "http://localhost/sync",
    user: "ann",
    kinds,
    storage: memoryClientStorage(),
    fetch,
    autoSync: false,
  });
};

const setUp = async () => {
  const node = await open();
  const device = await openDevice(node);
  onTestFinished(() => device.close().then(() => node.close()));
  return { node, device };
};

const NOON = Temporal.Instant.from("2026-03-01T12:00:00.123456789Z");
const DAY = Temporal.PlainDate.from("2026-03-01");

describe.for(["node", "device"] as const)("a %s", (side) => {
  test("writes and finds instants and plain dates, and reads dates and strings", async () => {
    const world = await setUp();
    const { stay } = world[side].kinds;
    const id = await stay.create({ area: "inn", arrival: NOON, day: DAY.withCalendar("hebrew"), cleaned: [NOON] });
    await stay.modify(id, { cleaned: { add: [NOON.add({ hours: 1 })], remove: [NOON] } });
    await world[side].transact(({ kinds }) => kinds.stay.expect(id, { arrival: NOON, day: DAY }));
    await world.device.sync();
    const [arrival, cleaned] = [new Date("2026-03-01T12:00:00.123Z"), [new Date("2026-03-01T13:00:00.123Z")]];
    for (const { kinds } of Object.values(world))
      expect((await kinds.stay.get(id))?.attributes).toEqual({ area: "inn", arrival, day: "2026-03-01", cleaned });

    const matching = [
      { arrival: NOON },
      { arrival: { gte: NOON } },
      { day: DAY },
      { day: { in: [DAY] } },
      { $meta: { createdAt: { gt: NOON } } },
    ];
    for (const where of matching) expect(await stay.count(where)).toBe(1);
    for (const where of [{ arrival: { lt: NOON } }, { day: { gt: DAY } }]) expect(await stay.count(where)).toBe(0);
  });

  test("rejects the Temporal values that it would have to guess about", async () => {
    const { stay } = (await setUp())[side].kinds;
    const zoned = NOON.toZonedDateTimeISO("Europe/Zurich");
    // @ts-expect-error: the time zone would be lost.
    await expect(stay.create({ area: "inn", arrival: zoned })).rejects.toThrow("toInstant()");
    // @ts-expect-error: the day of an instant depends on the time zone.
    await expect(stay.create({ area: "inn", day: NOON })).rejects.toMatchObject({ code: "entry_invalid" });
    // @ts-expect-error: the same applies to a condition.
    await expect(stay.count({ day: NOON })).rejects.toMatchObject({ code: "invalid_argument" });
  });
});

test("a form saves an instant that replaces another one", async () => {
  const { device } = await setUp();
  const id = await device.kinds.stay.create({ area: "inn" });
  const entry = await device.kinds.stay.get(id);
  const form = Promise.withResolvers<{ set(values: object): void; save(): Promise<unknown> }>();
  onTestFinished(subscribeDraft(device, "stay", entry as NonNullable<typeof entry>, form.resolve));
  const draft = await form.promise;
  for (const hours of [1, 2]) {
    draft.set({ arrival: NOON.add({ hours }) });
    await draft.save();
    expect((await device.kinds.stay.get(id))?.attributes.arrival?.getUTCHours()).toBe(12 + hours);
  }
});

test("the history accepts an instant", async () => {
  const { room } = (await setUp()).node.kinds;
  const id = await room.create({ towels: 1 });
  expect((await room.get(id, { at: Temporal.Now.instant().add({ seconds: 1 }) }))?.attributes.towels).toBe(1);
});

test("the end of a block closes a client, a connection and a replica", async () => {
  await using partner = await open();
  const use = async () => {
    await using node = await open();
    await using device = await openDevice(node);
    await using _link = connect(node, partner);
    return { node, device };
  };
  for (const { kinds } of Object.values(await use()))
    await expect(kinds.room.create({ area: "inn" })).rejects.toMatchObject({ code: "closed" });
  expect(partner.status().partners).toEqual([]);
});

test("a form that has passed through JSON merges its count with sales, but not with another count", async () => {
  const { room } = (await setUp()).node.kinds;
  const id = await room.create({ towels: 10 });
  await room.modify(id, { towels: { count: 20 } });
  const { adjustments, attributes: seen } = JSON.parse(JSON.stringify(await room.get(id)));
  await room.modify(id, { towels: { increment: -1 } });
  await expect(room.modify(id, { towels: 30 }, { seen })).rejects.toMatchObject({ code: "version_mismatch" });
  await room.modify(id, { towels: 30 }, { seen, adjustments });
  expect((await room.get(id))?.attributes.towels).toBe(29);
  await expect(room.modify(id, { towels: 40 }, { seen, adjustments })).rejects.toMatchObject({
    code: "version_mismatch",
  });
});

test("ordinary calls compile", async () => {
  const { device, node } = await setUp();
  const [former, room] = [
    await node.kinds.room.create({}),
    await node.kinds.room.create({}, { uuid: crypto.randomUUID() }),
  ];
  const id = await node.kinds.stay.create({ room: former });
  for (const kind of ["stay", "repair"] as const) {
    await node.kinds[kind].modifyAll({ room: former }, { room });
    await node.kinds[kind].deleteAll({ room: former }, { batchSize: 10 });
  }
  await Promise.all([{ room: former }].map(node.kinds.stay.deleteAll));
  const entry: KindEntry<typeof kinds, typeof kinds.stay> | undefined = await node.kinds.stay.get(id);
  expect(entry?.attributes.room).toBe(room);

  for (const flag of [true, false]) {
    const found = await node.kinds.room.first({ where: { $meta: { uuid: room } }, include: { "stay.room": flag } });
    expect(found?.included["stay.room"]?.length).toBe(flag ? 1 : undefined);
    expectTypeOf(found?.included).toExtend<{ "stay.room": readonly unknown[] | undefined } | undefined>();
  }
  const [item] = device.status().rejected;
  await expect(device.getRejectedFile(item?.writes[0]?.changes.image)).rejects.toMatchObject({
    code: "invalid_argument",
  });
});
