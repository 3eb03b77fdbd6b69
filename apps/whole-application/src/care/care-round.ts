// Three nurses work offline under rules, while the office reassigns their patients and their node is restored.
import { CATALOGUE } from "../model/rights.js";
import { check, checkEqual } from "../model/violation.js";
import { guardCopies } from "../steps/disaster-steps.js";
import { observeRelayedMoves } from "../steps/operator-steps.js";
import { runRetention } from "../steps/retention-step.js";
import { meet, settle } from "../steps/settle.js";
import { Chance } from "../world/chance.js";
import { pull } from "../world/replication.js";
import type { RunContext } from "../world/run-context.js";
import { PATIENT, VISIT } from "../world/schema.js";
import { DAY_MS, HOUR_MS } from "../world/test-clock.js";
import type { Backup, TestNode } from "../world/test-node.js";
import type { World } from "../world/world.js";
import { Nurse } from "./nurse.js";
import { type CareEntry, describeWard, GRACE_MS, readWard, teamOf } from "./ward.js";

/** The round follows one of this many first steps, which both profiles have. */
const STEPS_MAX = 80;

const ACTION_COUNT = 45;

/** Each device can wait for the others once. */
const ROUNDS_MAX = 12;

/** Lets the nurses work after the current step, if their round is due. */
export const maybeWorkCareRound = async (world: World): Promise<void> => {
  const { run } = world;
  if (!run.has("care") || run.step !== 1 + new Chance(`${run.plan.seed} care round`).below(STEPS_MAX)) return;
  // The restores must lose only the round's own writes.
  await settle(world);
  const home = run.chance.pick(world.nodes);
  while (home.db.status().retention?.some(({ state }) => state === "failed")) await runRetention(world);
  const startMs = run.nowMs;
  const round = new CareRound(world, home);
  await round.work().finally(() => round.close());
  // The other steps require whole hours.
  world.passTime(HOUR_MS - ((run.nowMs - startMs) % HOUR_MS));
  await settle(world);
};

class CareRound {
  readonly #run: RunContext;
  readonly #area: string;
  readonly #partner: TestNode | undefined;
  /** The node on which the office assigns the patients. */
  readonly #office: TestNode;
  readonly #nurses: readonly Nurse[];
  /** The backups of the home node, none of which lacks a write that the office has made there. */
  #backups: Backup[] = [];

  /** @param home the node of at least two nurses, which is restored. */
  constructor(
    private readonly world: World,
    private readonly home: TestNode,
  ) {
    const { run } = world;
    this.#run = run;
    this.#area = run.chance.pick(home.rights.writes.filter((area) => area !== CATALOGUE));
    this.#partner = world.partnerOf(home);
    const anywhere = (): TestNode => run.chance.pick([home, this.#partner ?? home]);
    this.#office = anywhere();
    this.#nurses = [home, home, anywhere()].map((node, at) => new Nurse(run, `nurse-${at + 1}`, node, this.#area));
  }

  async work(): Promise<void> {
    const [{ home }, run] = [this, this.#run];
    run.log(() => `nurses start a round on ${home.name}, with the office on ${this.#office.name}`);
    run.events.add(`care: rounds on a ${home.role}`);
    for (const { name } of [...this.#nurses, run.chance.pick(this.#nurses)])
      await this.#office.kinds[PATIENT].create({ area: this.#area, team: [name], report: run.nextMarker() });
    await this.#replicate();
    await this.#backUp();
    for (const { tablet } of this.#nurses) await tablet.open();
    await this.#settle();
    const restoresAt = [ACTION_COUNT - 1 - run.chance.below(ACTION_COUNT / 3), run.chance.below(2 * ACTION_COUNT)];
    for (let count = 0; count < ACTION_COUNT; count += 1)
      await (restoresAt.includes(count) ? this.#restore() : this.#act());
    await this.#settle();
    await this.#replicate();
    await this.#settle();
    await this.#checkNodes();
    await this.#workTooLate();
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.#nurses.map(({ tablet }) => tablet.close()));
  }

  async #act(): Promise<void> {
    const run = this.#run;
    const nurse = run.chance.pick(this.#nurses);
    const work = () => nurse.work();
    const sync = () => nurse.sync(run.chance.is(0.3));
    const reassign = () => this.#reassign(nurse);
    const reload = () => nurse.tablet.close().then(() => nurse.tablet.open());
    const rare = [reload, () => this.#backUp(), () => this.#replicate(), () => this.#replicate()];
    await run.chance.pick([work, work, work, work, work, sync, sync, sync, reassign, run.chance.pick(rare)])();
  }

  /** Takes a patient from a nurse. The same commit plans a visit, which she must never receive. */
  async #reassign(former: Nurse, given?: CareEntry, ageMs = 0): Promise<void> {
    const [run, office] = [this.#run, this.#office];
    const own = (await readWard(office.kinds)).filter((entry) => teamOf(entry).includes(former.name));
    const patient = given ?? run.chance.pickByUuid(own);
    if (patient === undefined) return;
    const { name } = run.chance.pick(this.#nurses.filter((nurse) => nurse !== former));
    run.log(() => `${office.name} gives ${patient.uuid} from ${former.name} to ${name}`);
    run.events.add("care: reassignments");
    await office.transact(async (kinds) => {
      const changes = { team: [name], formerTeam: { add: [former.name] }, reassignedAt: new Date(run.nowMs - ageMs) };
      await kinds[PATIENT].modify(patient.uuid, changes);
      await kinds[VISIT].create({ patient: patient.uuid, report: run.nextMarker() });
    });
    if (office !== this.home) return;
    // No device could resend the office's write, so the partner or every later backup must have it.
    if (this.#partner && run.chance.is(0.5)) return this.#replicate();
    this.#backups = [];
    await this.#backUp();
  }

  async #backUp(): Promise<void> {
    const { home } = this;
    this.#run.log(() => `${home.name} is backed up`);
    // The other steps keep their own, older backup.
    const { backup } = home;
    this.#backups.push(await home.backUp());
    home.backup = backup;
  }

  async #replicate(): Promise<void> {
    const [{ home }, partner] = [this, this.#partner];
    if (partner === undefined) return;
    this.#run.log(() => `${home.name} and ${partner.name} exchange their writes`);
    await pull({ consumer: home, supplier: partner });
    await pull({ consumer: partner, supplier: home });
  }

  /** Restores the home node, which then catches up with its partner. The nurses resend the rest. */
  async #restore(): Promise<void> {
    const [{ home, world }, run] = [this, this.#run];
    // The later backups belong to a history that the operator has given up.
    this.#backups.length = 1 + run.chance.below(this.#backups.length);
    run.log(() => `${home.name} is restored to the state of backup ${this.#backups.length}`);
    run.events.add(`care: restores of a ${home.role}`);
    world.passTime(HOUR_MS);
    world.replace(home, home);
    // A long poll that was open during the round has told its tablet of writes that the restore discards.
    for (const tablet of world.tablets) tablet.hasChangedServer ||= tablet.autoSync && tablet.server === home;
    const [{ backup }, known] = [home, home.db.status().losses?.map(({ id }) => id)];
    await home.restore(this.#backups.at(-1) as Backup);
    home.backup = backup;
    // A site that is restored in place reports the unsent writes that it discards.
    for (const { id } of home.db.status().losses ?? [])
      if (!known?.includes(id)) await home.hub?.db.acknowledgeLoss(id);
    guardCopies(world, home);
    if (this.#partner) await pull({ consumer: home, supplier: this.#partner });
    for (const site of world.sites) if (site.hub === home) await observeRelayedMoves(run, site, home);
    await this.#settle();
  }

  /** Syncs the devices in a random order, until all have succeeded. */
  async #settle(): Promise<void> {
    const waiting = new Set(this.#run.chance.shuffle(this.#nurses));
    for (let round = 0; waiting.size > 0; round += 1) {
      check(round < ROUNDS_MAX, "the nurses do not settle", () => `after ${ROUNDS_MAX} rounds`);
      const { size } = waiting;
      for (const nurse of waiting) if (await nurse.sync()) waiting.delete(nurse);
      // After a restore, a node waits five minutes for an absent device before it rejects a write.
      if (waiting.size === size) this.world.passTime(HOUR_MS);
    }
  }

  async #checkNodes(): Promise<void> {
    await meet(this.world);
    const expected = describeWard(await readWard(this.home.kinds));
    for (const node of this.world.nodes.filter(({ rights }) => rights.reads.includes(this.#area))) {
      for (const nurse of this.#nurses) await nurse.checkArrival(node);
      checkEqual(describeWard(await readWard(node.kinds)), expected, "the patients differ", () => node.name);
    }
  }

  /** A former nurse puts herself back into the team, or sends her work after the grace period. Both are rejected. */
  async #workTooLate(): Promise<void> {
    const run = this.#run;
    const patients = (await readWard(this.home.kinds)).filter(({ kind }) => kind === PATIENT);
    const patient = run.chance.pickByUuid(patients) as CareEntry;
    const nurse = this.#nurses.find(({ name }) => teamOf(patient).includes(name)) as Nurse;
    const isExpired = run.chance.is(0.5);
    await this.#reassign(nurse, patient, isExpired ? GRACE_MS + DAY_MS : 0);
    await this.#replicate();
    const changes = isExpired ? { report: run.nextMarker() } : { team: { add: [nurse.name, "nobody"] } };
    run.log(() => `${nurse.name} writes ${JSON.stringify(changes)} to ${patient.uuid}`);
    const before = describeWard(await readWard(nurse.node.kinds));
    await nurse.tablet.kinds[PATIENT].modify(patient.uuid, changes);
    await this.#settle();
    const codes = nurse.tablet.db.status().rejected.map(({ code }) => code);
    const found = [codes, describeWard(await readWard(nurse.node.kinds))];
    const code = isExpired ? "entry_not_found" : "not_allowed";
    checkEqual(found, [[code], before], "a former nurse's write is not rejected", () => nurse.name);
    run.events.add(`care: rejections with ${code}`);
  }
}
