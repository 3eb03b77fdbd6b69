// Two databases get the same writes to the entries that Ann's rules cover, and different writes to other entries of the
// same area. Ann's hostile device sends the same requests to both, and must get the same responses.

import assert from "node:assert/strict";
import { bucketSums, partialTag, type SyncResponse } from "@concordat/client/protocol";
import type { KindReplica, Uuid } from "@concordat/replica";
import type { Grant } from "../index.js";
import { entryUuidOf, hashedUuid } from "../write/hashed-uuid.js";
import { CARE, CARE_KINDS, type Care, careWorld, kindsOn, nurseGrants, TODAY } from "./care-world.js";
import { Dice } from "./hostile/dice.js";
import { seededRandom } from "./sync-world.js";

const STEPS = 40;
const KINDS = ["patient", "visit", "photo"] as const;
const SECRET = "Secret";

const GRANTS: readonly (readonly Grant<Care>[])[] = [
  nurseGrants("ann"),
  [...nurseGrants("ann"), { ...CARE, kinds: ["visit", "photo"], where: { visit: { nurse: "ann" } } }],
  [{ ...CARE, where: { patient: { or: [{ lead: "ann" }, { team: "ann" }] } } }],
  [
    { ...CARE, writes: [], where: { patient: { team: "ann" } } },
    { ...CARE, where: { patient: { lead: { ne: "bob" } } }, onDemand: true },
  ],
];

type Kind = (typeof KINDS)[number];
type Side = Awaited<ReturnType<typeof careWorld>>;
type Writers = Parameters<Parameters<KindReplica<Care>["transact"]>[0]>[0]["kinds"];

/** Each family has one entry of each kind that the office creates, and one more that only one database may have. */
const uuidOf = (kind: Kind, family: number, isSecret = false): Uuid => hashedUuid(kind, `${family} ${isSecret}`);
const to = (value: unknown, seen?: unknown) => ({ merge: "register", value, seen });
const image = (text: string) => ({ name: "wound.jpg", type: "image/jpeg", bytes: new TextEncoder().encode(text) });

class History {
  readonly dice: Dice;
  readonly tags = new Map<string, readonly string[]>();
  /** The families that Ann has lost permanently. Family 0 has never been hers. */
  readonly lost = [0];
  readonly kept = [1, 2, 3];
  subscribed: Uuid[] = [];
  sides: Side[] = [];
  last = 0;

  constructor(
    seed: number,
    private readonly outcomes: Set<string>,
  ) {
    this.dice = new Dice(seededRandom(`rule isolation ${seed}`));
  }

  async run(): Promise<void> {
    const { dice } = this;
    const [grants, deletedReferences] = [dice.pick(GRANTS), dice.pick(["accept", "reject"] as const)];
    for (const _ of [0, 1]) {
      const side = await careWorld({ deletedReferences, subscriptionsOf: () => this.subscribed });
      this.sides.push(side);
      side.grant("ann", grants);
    }
    await this.write(async ({ patient, photo, visit }) => {
      for (const at of [...this.lost, ...this.kept]) {
        const [nurse, uuids] = [at > 0 ? "ann" : "bob", KINDS.map((kind) => ({ uuid: uuidOf(kind, at) }))];
        const parent = await patient.create({ area: "north", team: [nurse], lead: nurse }, uuids[0]);
        // A small part is sent whole instead of being compared.
        const child = await visit.create(
          { patient: parent, day: TODAY, nurse, follows: uuidOf("visit", 0), report: "x".repeat(1_500) },
          uuids[1],
        );
        await photo.create({ visit: child, image: image("Wound") }, uuids[2]);
      }
    });
    const steps: [weight: number, run: () => Promise<unknown>][] = [
      [20, () => this.send()],
      [5, () => this.requestFile()],
      [10, () => this.write(this.drawSecret(dice.pick(this.lost)))],
      [3, () => this.assign()],
      [2, () => this.revoke()],
      [1, () => Promise.all(this.sides.map(({ node }) => node.restart(CARE_KINDS)))],
    ];
    const weighted = steps.flatMap(([weight, run]) => Array.from({ length: weight }, () => run));
    for (let step = 0; step < STEPS; step += 1) {
      // A restart advances the hybrid clock by some milliseconds, during which a timestamp reveals the last write.
      for (const { world } of this.sides) world.nowMs += 1_000;
      if (dice.chance(0.1)) this.subscribed = dice.list(0, 4, () => this.drawUuid(dice.pick(KINDS)));
      await dice.pick(weighted)();
    }
    for (const { world } of this.sides)
      assert.deepEqual(
        world.logged.filter((one) => one instanceof Error),
        [],
      );
  }

  async write(work: (kinds: Writers, side: number) => Promise<unknown>): Promise<void> {
    for (const [side, { node }] of this.sides.entries())
      await (node.db as unknown as KindReplica<Care>).transact(({ kinds }) => work(kinds, side));
  }

  /** Returns a write of one database to a family that Ann has lost. */
  drawSecret(family: number) {
    const { dice } = this;
    const [writer, kind, deletes] = [dice.between(0, 1), dice.pick(KINDS), dice.chance(0.25)];
    const [uuid, text] = [uuidOf(kind, family, dice.chance(0.6)), `${SECRET} ${dice.hexDigits(4)}`];
    return async ({ patient, photo, visit }: Writers, side: number): Promise<unknown> => {
      if (side !== writer) return undefined;
      const [top, middle] = [uuidOf("patient", family), uuidOf("visit", family)];
      const hasTop = (await patient.get(top)) !== undefined;
      const isInFamily = async (one: Uuid) => hasTop && (await visit.get(one))?.attributes.patient === top;
      const options = { uuid, again: true };
      if (kind === "patient") {
        if (await patient.get(uuid))
          return deletes && uuid !== top ? patient.delete(uuid) : patient.modify(uuid, { name: text });
        return uuid !== top && patient.create({ area: "north", name: text, team: ["bob"], lead: "bob" }, options);
      }
      if (kind === "visit") {
        if (await isInFamily(uuid))
          return deletes && uuid !== middle
            ? visit.delete(uuid)
            : visit.modify(uuid, { report: text, doses: { increment: 1 } });
        return hasTop && uuid !== middle && visit.create({ patient: top, day: TODAY, report: text }, options);
      }
      if (!(await isInFamily(middle))) return undefined;
      const known = await photo.get(uuid);
      if (known?.attributes.visit === middle)
        return deletes ? photo.delete(uuid) : photo.modify(uuid, { image: image(text) });
      return (
        uuid === uuidOf(kind, family, true) &&
        photo.create({ visit: middle, caption: text, image: image(text) }, options)
      );
    };
  }

  /** Changes Ann's access to a family in both databases. */
  async assign(): Promise<void> {
    const { dice } = this;
    const uuid = uuidOf("patient", dice.pick(this.kept));
    const draw = () => dice.pick(["ann", "bob"]);
    const changes = { team: [draw()], formerTeam: [draw()], lead: draw() };
    await this.write(async ({ patient }) => (await patient.get(uuid)) && patient.modify(uuid, changes));
  }

  /** Takes a family away in a commit that also writes a secret, before or after the revocation. */
  async revoke(): Promise<void> {
    if (this.kept.length === 1) return;
    const [family = 0] = this.kept.splice(this.dice.between(0, this.kept.length - 1), 1);
    this.lost.push(family);
    const [first, second, uuid] = [this.drawSecret(family), this.drawSecret(family), uuidOf("patient", family)];
    await this.write(async (kinds, side) => {
      if (!(await kinds.patient.get(uuid))) return;
      await first(kinds, side);
      for (const visit of (await kinds.visit.query({ where: { patient: uuid } })).entries)
        await kinds.visit.modify(visit.uuid, { nurse: "bob" });
      await kinds.patient.modify(uuid, { team: ["bob"], formerTeam: [], lead: "bob" });
      await second(kinds, side);
    });
  }

  drawUuid(kind: Kind): Uuid {
    const { dice } = this;
    if (dice.chance(0.15)) return entryUuidOf("ann", `${kind} ${dice.between(0, 1)}`);
    return dice.chance(0.5) ? uuidOf(kind, dice.pick(this.kept)) : uuidOf(kind, dice.pick(this.lost), dice.chance(0.6));
  }

  drawOperation(): object {
    const { dice } = this;
    const [kind, nurse] = [dice.pick(KINDS), () => dice.pick(["ann", "bob"])];
    const team = () => ({ merge: "set", add: dice.list(0, 1, nurse), remove: dice.list(0, 1, nurse) });
    if (dice.chance(0.2)) {
      const changes = {
        patient: { area: to("north"), team: { ...team(), remove: [] }, lead: to(nurse()) },
        visit: { patient: to(this.drawUuid("patient")), day: to(TODAY), nurse: to(nurse()) },
        photo: { visit: to(this.drawUuid("visit")) },
      }[kind];
      const salt = `${kind} ${dice.between(0, 1)}`;
      const uuid = dice.chance(0.9) ? entryUuidOf("ann", salt) : this.drawUuid(kind);
      return { op: "create", kind, uuid, salt, changes };
    }
    const target = { kind, uuid: this.drawUuid(dice.chance(0.9) ? kind : dice.pick(KINDS)) };
    if (dice.chance(0.15))
      return { op: "delete", ...target, changes: {}, seen: dice.maybe(0.3, () => ({ [kind]: "" })), area: "north" };
    const move = (parent: Kind) => to(this.drawUuid(parent), uuidOf(parent, dice.between(0, 3)));
    const text = to(
      dice.hexDigits(2),
      dice.maybe(0.2, () => "guess"),
    );
    const count = {
      merge: "counter",
      increment: 1,
      ...dice.maybe(0.3, () => ({ isAssigned: true, value: dice.between(1, 2) })),
    };
    const choices = {
      patient: [
        { name: text },
        { team: team() },
        { formerTeam: team() },
        { lead: to(nurse(), nurse()) },
        { area: to("south", "north") },
      ],
      visit: [
        { report: text },
        { doses: count },
        { nurse: to(nurse(), nurse()) },
        { patient: move("patient") },
        { follows: move("visit") },
      ],
      photo: [{ caption: text }, { visit: move("visit") }],
    }[kind];
    return { op: "modify", ...target, changes: dice.pick<object>(choices), isCondition: dice.maybe(0.1, () => true) };
  }

  async send(): Promise<void> {
    const { dice, last } = this;
    const operations = dice.list(1, dice.pick([1, 1, 3]), () => this.drawOperation());
    const flags = Object.fromEntries(
      ["isRetry", "isRepeat", "mayHaveCounted"].map((name) => [name, dice.chance(0.15)]),
    );
    const compared = dice.chance(0.25) ? dice.list(1, 2, () => dice.pick(KINDS)) : [];
    const cursors = compared.map((kind) => ["north", kind, partialTag(dice.chance(0.5) ? this.drawUuid(kind) : "")]);
    const request = {
      last,
      writes: [{ number: last + 1, nonce: 1, operations, ...flags }],
      tags: [...this.tags.values(), ...cursors],
      pageBytes: dice.maybe(0.6, () => dice.pick([1, 3_000, 100_000])),
      sums: compared.map((kind) => ["north", kind, bucketSums([], dice.between(1, 4))]),
    };
    const before = await this.testedValues();
    const answer = await this.expectSame(request, async ({ node }) => {
      const response = await node.post("ann", request);
      assert.equal(response.status, 200);
      // A documented exception to isolation: tokens reveal when the cluster was last written to.
      return { ...((await response.json()) as SyncResponse), token: "", changeTokens: undefined };
    });
    for (const [uuid, values] of await this.testedValues()) assert.equal(values, before.get(uuid) ?? values);
    for (const [area, kind] of answer.dropped) this.tags.delete(`${area} ${kind}`);
    for (const { area, kind, tag } of answer.parts) this.tags.set(`${area} ${kind}`, [area, kind, tag]);
    this.outcomes.add(answer.rejected?.code ?? "accepted");
    this.last = answer.last;
  }

  /** Every choice of grants tests the team, and no rule lets a user change the area. */
  async testedValues(): Promise<Map<Uuid, string>> {
    const { entries } = await kindsOn((this.sides[0] as Side).node).patient.query();
    return new Map(entries.map(({ attributes: { area, team }, uuid }) => [uuid, JSON.stringify([area, team])]));
  }

  async requestFile(): Promise<void> {
    const { dice } = this;
    const method = dice.pick(["GET", "GET", "HEAD", "PUT", "DELETE"]);
    const flags = method === "PUT" || method === "DELETE" ? dice.pick(["", "&check=1", "&check=1&deleted=1"]) : "";
    const url = `http://localhost/sync?entry=${this.drawUuid("photo")}&file=${dice.pick(["image", "image", "caption"])}${flags}`;
    const init = { method, headers: { "x-session": "ann" }, ...(method === "PUT" && !flags && { body: "New" }) };
    const { status } = await this.expectSame({ url, method }, async ({ node }) => {
      const response = await node.handle(new Request(url, init));
      const body = (await response.text()).replace(/"token":"[^"]*"/, "");
      return { status: response.status, headers: [...response.headers], body };
    });
    this.outcomes.add(`file ${status}`);
  }

  async expectSame<T>(request: object, ask: (side: Side) => Promise<T>): Promise<T> {
    const [one, other] = [await ask(this.sides[0] as Side), await ask(this.sides[1] as Side)];
    assert.deepEqual({ request, response: one }, { request, response: other });
    assert.doesNotMatch(JSON.stringify(one), new RegExp(SECRET));
    return one;
  }
}

/** Runs one history, and adds the kinds of answers that it has met to `outcomes`. */
export const runIsolationSeed = async (seed: number, outcomes: Set<string>): Promise<void> => {
  const history = new History(seed, outcomes);
  try {
    await history.run();
  } finally {
    for (const { world } of history.sides) await world.close();
  }
};
