// Applies retention rules to entries that refer to each other, and compares the result with a simple fixed point.
import { memoryStorage, type Storage } from "@concordat/storage";
import * as fc from "fast-check";
import { expect, it, onTestFinished } from "vitest";
import { type Archive, type ArchiveRow, defineKinds, openReplica, type Uuid } from "../index.js";
import { countingStorage, readsOf } from "../testing/counted-reads.js";
import { manualClock } from "../testing/manual-clock.js";

const COMMON = {
  at: { type: "date", ordered: true },
  isOpen: { type: "boolean", default: false },
  invoices: { reference: "invoice", merge: "set" },
  notes: { reference: "note", merge: "set" },
} as const;
const kinds = defineKinds({
  invoice: COMMON,
  note: COMMON,
  line: { ...COMMON, parent: { reference: "invoice", belongs: "cascade" } },
});

const OLD = "2015-01-01T00:00:00.000Z";
const uuidOf = (number: number): Uuid => `00000000-0000-4000-8000-${String(number).padStart(12, "0")}` as Uuid;

const open = async (archives: Readonly<Record<string, Archive | undefined>>, storage: Storage = memoryStorage()) => {
  const rules = Object.entries(archives).map(([kind, archive]) => [
    kind,
    { by: "at", where: { isOpen: false }, archive },
  ]);
  const db = await openReplica({ storage, kinds, clock: manualClock(), retention: Object.fromEntries(rules) });
  onTestFinished(() => db.close());
  return db;
};

const entry = fc.record({
  kind: fc.constantFrom("invoice", "invoice", "note", "line"),
  state: fc.oneof({ weight: 8, arbitrary: fc.constant("due") }, fc.constantFrom("new", "open")),
  targets: fc.uniqueArray(fc.nat(15), { maxLength: 3 }),
  parent: fc.nat(15),
});

it("deletes exactly the due entries that no remaining entry refers to, referrers first", () =>
  fc.assert(
    fc.property(
      fc.array(entry, { minLength: 16, maxLength: 16 }),
      fc.shuffledSubarray(["invoice", "note", "line"], { minLength: 2 }),
      async (given, ruled) => {
        const ofKind = (kind: string, numbers: number[]): Uuid[] =>
          numbers.filter((at) => given[at]?.kind === kind).map(uuidOf);
        const entries = given.map(({ kind, parent: number, state, targets }, at) => {
          const [invoices, notes] = [ofKind("invoice", targets), ofKind("note", targets)];
          const [parent] = kind === "line" ? ofKind("invoice", [number]) : [];
          const date = new Date(state === "new" ? "2030-01-01" : OLD);
          const attributes = { at: date, isOpen: state === "open", invoices, notes, ...(parent && { parent }) };
          const isDue = state === "due" && ruled.includes(kind);
          return { uuid: uuidOf(at), kind, attributes, parent, isDue, targets: [...invoices, ...notes] };
        });
        let going = entries;
        const goes = (uuid?: Uuid): boolean => going.some((one) => one.uuid === uuid);
        const isHeld = (uuid: Uuid): boolean => entries.some((one) => one.targets.includes(uuid) && !goes(one.uuid));
        for (const _ of entries)
          going = going.filter(({ isDue, parent, uuid }) => (isDue || goes(parent)) && !isHeld(uuid));

        const archived: ArchiveRow[] = [];
        const archiveOf =
          (rule: string): Archive =>
          async (rows) =>
            archived.push(...rows.filter(({ kind }) => kind === rule || (kind === "line" && rule === "invoice")));
        const db = await open(Object.fromEntries(ruled.map((kind) => [kind, archiveOf(kind)])));
        await db.transact(async (tx) => {
          for (const { attributes, kind, uuid } of entries) await tx.kinds[kind as "line"].create(attributes, { uuid });
        });
        await db.runRetention({ includeRecent: true });
        const deletedAt = async (uuid: Uuid): Promise<number> => {
          const found = await db.lookup(uuid);
          return found.kind === "tombstone" ? found.deletedAt.ts : Number.POSITIVE_INFINITY;
        };
        expect(archived.map(({ uuid }) => uuid).sort()).toEqual(going.map(({ uuid }) => uuid));
        for (const { targets, uuid } of entries) {
          expect((await db.get(uuid)) === undefined).toBe(goes(uuid));
          for (const target of targets) expect(await deletedAt(uuid)).toBeLessThanOrEqual(await deletedAt(target));
        }
      },
    ),
  ));

/** Creates old invoices, each of which refers to the previous one. The first refers to the invoice `first`. */
const createChain = (db: Awaited<ReturnType<typeof open>>, length: number, first: number[] = []) =>
  db.transact(async ({ kinds: { invoice } }) => {
    for (let at = 0; at < length; at += 1)
      await invoice.create(
        { at: new Date(OLD), invoices: (at > 0 ? [at - 1] : first).map(uuidOf) },
        { uuid: uuidOf(at) },
      );
  });

it.each([true, false])("follows a chain only once, if its last entry has isOpen: %s", async (isOpen) => {
  const entriesRead = async (length: number): Promise<number> => {
    const db = await open({ invoice: undefined }, countingStorage());
    await createChain(db, length);
    await db.kinds.invoice.modify(uuidOf(length - 1), { isOpen });
    const { entries } = await readsOf(() => db.runRetention({ includeRecent: true }));
    expect(await db.kinds.invoice.count()).toBe(isOpen ? length : 0);
    return entries;
  };
  expect(await entriesRead(400)).toBeLessThan(12 * (await entriesRead(40)));
});

it("holds a cycle that does not fit into one transaction", async () => {
  const db = await open({ invoice: undefined });
  await createChain(db, 2, [1]);
  await db.transact(async ({ kinds: { line } }) => {
    for (let at = 0; at < 10_000; at += 1) await line.create({ parent: uuidOf(at % 2) });
  });
  expect(await db.retention({ includeRecent: true })).toMatchObject([{ due: 0, held: { oversized: 2 } }]);
});

it("keeps the targets of a referrer that changes while it is being archived", async () => {
  const db = await open({ invoice: (): Promise<void> => db.kinds.invoice.modify(uuidOf(2), { isOpen: true }) });
  await createChain(db, 5);
  await db.runRetention({ includeRecent: true });
  expect(await db.kinds.invoice.count()).toBe(3);
});

it("keeps only the targets of a referrer whose archive fails", async () => {
  const db = await open({ invoice: undefined, note: () => Promise.reject(new Error("The disk is full.")) });
  await createChain(db, 5);
  await db.kinds.note.create({ at: new Date(OLD), invoices: [uuidOf(1)] });
  await expect(db.runRetention({ includeRecent: true })).rejects.toMatchObject({ code: "retention_failed" });
  expect([await db.kinds.invoice.count(), await db.kinds.note.count()]).toEqual([2, 1]);
});

it("counts the entries whose date is invalid", async () => {
  const storage = memoryStorage();
  const untyped = await openReplica({ storage });
  for (const values of [
    { at: "2017-01-03 00:00" },
    { at: 7 },
    { isOpen: 1 },
    { at: OLD, isOpen: 1 },
    { kind: "note", at: 7 },
  ])
    await untyped.create({ kind: "invoice", ...values });
  await untyped.close();
  const db = await open({ invoice: undefined }, storage);
  await expect.poll(() => db.retention()).toMatchObject([{ invalidDates: 2 }]);
});
