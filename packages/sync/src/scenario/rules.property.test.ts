// Rules have two implementations: `Family` chooses the entries to deliver, and `decideAccess` judges one entry. In
// random histories on two nodes, both must agree with a plain reading of the rules.
import { defineKinds, type Entry, REMOVE, ReplicaError, type Uuid } from "@concordat/replica";
import { kindsInForce } from "@concordat/replica/sync";
import { expect, onTestFinished, test } from "vitest";
import type { Grant } from "../index.js";
import { UserRights } from "../request/user-rights.js";
import { CARE, CARE_KINDS, type Care, careWorld, kindsOn, nurseGrants } from "../testing/care-world.js";
import { Dice } from "../testing/hostile/dice.js";
import { DAY_MS, seededRandom, type TestNode } from "../testing/sync-world.js";

const FIRST_SEED = Number(process.env.CONCORDAT_RULES_SEED ?? 1);
const SEEDS = Array.from({ length: Number(process.env.CONCORDAT_RULES_SEEDS ?? 10) }, (_, at) => FIRST_SEED + at);

const KEEP_MS = 2 * DAY_MS;
const KINDS = ["patient", "visit", "photo"] as const;

const LATER_KINDS = defineKinds({
  ...CARE_KINDS,
  patient: { ...CARE_KINDS.patient, lead: { type: "string", index: true }, team: { merge: "set", type: "string" } },
});

type Values = Readonly<Record<string, unknown>>;

const isInTeam = ({ kind, team }: Values): boolean => kind === "patient" && [team].flat().includes("ann");

/** Each grant with a plain test for its matching entries. */
const CHOICES: readonly (readonly [Grant<Care>, (values: Values) => boolean])[] = [
  [nurseGrants("ann")[0] as Grant<Care>, isInTeam],
  [
    { ...CARE, kinds: ["patient", "visit"], where: { patient: { lead: { ne: "bob" } } } },
    ({ kind, lead }) => kind === "patient" && lead !== "bob",
  ],
  [
    { ...CARE, reads: ["north", "south"], kinds: ["visit", "photo"], where: { visit: { nurse: "ann" } } },
    ({ nurse }) => nurse === "ann",
  ],
  [
    { ...CARE, kinds: ["photo"], where: { photo: { caption: { in: ["ann", "cy"] } } } },
    ({ caption }) => caption === "ann",
  ],
  [
    {
      ...CARE,
      kinds: ["patient", "photo"],
      where: { patient: { or: [{ team: "ann" }, { lead: "ann" }] }, photo: { caption: "ann" } },
    },
    (values) => isInTeam(values) || values.lead === "ann" || values.caption === "ann",
  ],
];

const dayAt = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

const entriesOn = async (node: TestNode): Promise<Map<Uuid, Values>> => {
  const all = new Map<Uuid, Values>();
  for (const kind of KINDS)
    for (const { attributes, uuid } of (await kindsOn(node)[kind as "photo"].query()).entries)
      all.set(uuid, { ...attributes, kind, area: (await node.db.get(uuid))?.attributes.area });
  return all;
};

const write = async (dice: Dice, node: TestNode, nowMs: number): Promise<unknown> => {
  const { patient, photo, visit } = kindsOn(node);
  const pick = async (kind: (typeof KINDS)[number]) =>
    dice.pick<Pick<Entry, "uuid">>((await kindsOn(node)[kind as "photo"].query()).entries)?.uuid;
  const [one, other, someVisit, somePhoto] = [
    await pick("patient"),
    await pick("patient"),
    await pick("visit"),
    await pick("photo"),
  ];
  const [nurse, day] = [dice.pick(["ann", "bob", "bob"]), dayAt(nowMs - dice.between(0, 3) * DAY_MS)];
  const area = dice.pick(["north", "north", "south"]);
  const writes = [
    () => patient.create({ area, team: [nurse], ...(dice.chance(0.7) && { lead: "bob" }) }),
    () =>
      one &&
      patient.modify(
        one,
        dice.pick([{ team: [nurse] }, { team: [nurse] }, { lead: nurse }, { area }, { household: REMOVE }]),
      ),
    () => one && other && patient.modify(one, { household: other }),
    () => one && visit.create({ patient: one, day, nurse }),
    () => one && someVisit && visit.modify(someVisit, dice.pick([{ patient: one }, { day }, { nurse }])),
    () => someVisit && photo.create({ visit: someVisit, caption: nurse }),
    () => someVisit && somePhoto && photo.modify(somePhoto, dice.pick([{ visit: someVisit }, { caption: nurse }])),
    () => one && dice.chance(0.4) && node.db.delete(dice.pick([one, someVisit ?? one, somePhoto ?? one])),
  ];
  try {
    return await dice.pick<() => unknown>(writes)();
  } catch (error) {
    // A random write may break a constraint.
    if (error instanceof ReplicaError) return undefined;
    throw error;
  }
};

test.for(SEEDS)("delivery and access follow the rules (npm run campaign rules -- --seed %i)", async (seed) => {
  const dice = new Dice(seededRandom(`rules ${seed}`));
  const hasWindow = seed % 2 === 0;
  const { grant, node, openTablet, world } = await careWorld(
    hasWindow ? { windows: { visit: { by: "day", keepMs: KEEP_MS } } } : {},
  );
  onTestFinished(() => world.close());
  const other = await world.addNode();
  let chosen = [dice.pick(CHOICES)];
  const { db } = await openTablet(
    "ann",
    chosen.map(([one]) => one),
  );
  for (let round = 0; round < 14; round += 1) {
    if (dice.chance(0.2)) chosen = dice.list(1, 2, () => dice.pick(CHOICES));
    grant(
      "ann",
      chosen.map(([one]) => one),
    );
    if (dice.chance(0.15)) await node.restart(dice.pick([CARE_KINDS, LATER_KINDS]));
    node.hasSlowReads = dice.chance(0.5);
    const syncing = db.sync();
    for (let count = dice.between(1, 8); count > 0; count -= 1)
      await write(dice, dice.pick([node, node, other]), world.nowMs);
    await syncing;
    if (dice.chance(0.3)) world.nowMs += dice.between(-12, 30) * 3_600_000;
    if (dice.chance(0.5)) await world.meet();
    await db.sync();

    const all = await entriesOn(node);
    const isRecent = (values: Values | undefined): boolean =>
      values?.kind === "photo"
        ? isRecent(all.get(values.visit as Uuid))
        : values?.kind === "patient" || String(values?.day ?? "") >= dayAt(world.nowMs - KEEP_MS);
    const isCovered = (start: Values, isAdmitted: (values: Values) => boolean): boolean =>
      chosen.some(([{ kinds, reads }, matches]) => {
        const line = new Set<Values | undefined>([start]);
        for (const values of line) {
          if (!values || values.area !== start.area || !reads.includes(start.area as string)) return false;
          if (!kinds.includes(values.kind as never) || !isAdmitted(values)) return false;
          if (matches(values)) return true;
          line.add(all.get((values.household ?? values.patient ?? values.visit) as Uuid));
        }
        return false;
      });
    const expected = (isAdmitted: (values: Values) => boolean) =>
      new Set([...all].flatMap(([uuid, values]) => (isCovered(values, isAdmitted) ? uuid : [])));

    const rights = new UserRights(
      world.rights.get("ann") as never,
      { kinds: kindsInForce(node.db), areaAttribute: "area" },
      undefined,
    );
    const [readable, held] = [new Set<Uuid>(), new Set<Uuid>()];
    for (const uuid of all.keys())
      if ((await rights.accessTo(await node.db.get(uuid), node.db)).mayRead) readable.add(uuid);
    for (const kind of KINDS) for (const { uuid } of (await db.kinds[kind as "photo"].query()).entries) held.add(uuid);
    expect(readable, `access in round ${round}`).toEqual(expected(() => true));
    expect(held, `delivery in round ${round}`).toEqual(expected((values) => !hasWindow || isRecent(values)));
  }
  expect(world.logged.filter((one) => one instanceof Error)).toEqual([]);
});
