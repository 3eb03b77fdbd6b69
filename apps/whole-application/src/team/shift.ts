// A team works on one node, which is restored up to three times. The tablets are online, or reconnect in any order.
import { check } from "../model/violation.js";
import { OUTAGE_MS_MAX, resendDoubtedSales, saveLastCopies } from "../steps/promise-limits.js";
import { runRetention } from "../steps/retention-step.js";
import { settle } from "../steps/settle.js";
import { Chance } from "../world/chance.js";
import { pull } from "../world/replication.js";
import type { Tablet } from "../world/tablet.js";
import { DAY_MS } from "../world/test-clock.js";
import type { World } from "../world/world.js";
import { type Finish, startFileDownload, startPagedDownload, startUpload } from "./open-work.js";
import { Operator } from "./operator.js";
import { RestoreCheck } from "./restore-check.js";
import { Team } from "./team.js";
import type { Purpose } from "./team-work.js";

/** A run has one shift in this many steps. If the feature is forced on, a shift follows every tenth step. */
const STEPS_PER_SHIFT = 80;

/** Three further tablets that follow each other at this interval all arrive during the wait for replication. */
const STAGGER_MS_MAX = 9_000;

/** Lets a team work after the current step, if its shift is due. */
export const maybeWorkShift = async (world: World): Promise<void> => {
  const { run } = world;
  const { isTeamForced, seed } = run.plan;
  const isDue = isTeamForced
    ? run.step % 10 === 0
    : run.step === 1 + new Chance(`${seed} shift`).below(STEPS_PER_SHIFT);
  if (!run.has("team") || !isDue) return;
  if (run.nowMs + DAY_MS - world.settledAtMs > OUTAGE_MS_MAX) await settle(world);
  const node = run.chance.pick(world.nodes);
  // A restore in place would retry a failed retention rule in the background, where the model cannot check the pass.
  while (node.db.status().retention?.some(({ state }) => state === "failed")) await runRetention(world);
  const partner = world.partnerOf(node);
  if (partner) await pull({ consumer: node, supplier: partner });
  await resendDoubtedSales(world);
  if (partner && !(await saveLastCopies(node, partner))) return;
  const team = new Team(world, node);
  try {
    await team.open();
    await new Shift(world, team, new Operator(world, team, partner)).work();
    team.completeHour();
  } finally {
    await team.close();
  }
};

class Shift {
  /** In a busy shift, users work offline, lose responses, and write while others resend. */
  readonly #isBusy: boolean;
  /** The clients that have missed the start of some resends. */
  readonly #late = new Set<Tablet>();
  /** Whether a tablet has stayed offline for longer than the others wait for its writes. */
  #wasAbsent = false;

  constructor(
    private readonly world: World,
    private readonly team: Team,
    private readonly operator: Operator,
  ) {
    this.#isBusy = world.run.chance.is(0.5);
  }

  async work(): Promise<void> {
    const { operator, team } = this;
    const { run } = this.world;
    const { chance } = run;
    const pace = this.#isBusy ? "busy" : "quiet";
    run.log(() => `a team starts a ${pace} shift on ${team.node.name}, with edits ${team.work.subjects.join(" ")}`);
    for (const subject of [`${pace} shifts`, ...team.work.subjects.map((one) => `shifts with ${one}`)])
      run.events.add(`team: ${subject}`);
    const creator = chance.is(0.25) ? team.tablets[0] : undefined;
    if (creator) await team.sync(creator);
    await team.createJobs(creator ?? team.node);
    await operator.prepare();
    if (creator) await team.sync(creator);
    await this.#edit(5 + chance.below(5));
    if (chance.is(0.3)) await this.#maintain();
    for (let count = Math.min(team.work.subjects.length, 2); count > 0; count -= 1) await this.#handOver();
    let restores = chance.pick([1, 1, 2, 2, 3]);
    // The tablets reconnect together after the first restores, and one by one after the others.
    for (; restores > 0 && chance.is(this.#isBusy ? 0.35 : 0.75); restores -= 1) {
      await this.#restoreForAll();
      if (restores > 1) await this.#edit(3);
    }
    for (; restores > 0; restores -= 1) {
      await this.#restoreForEach();
      if (restores === 1 || chance.is(0.7)) continue;
      await this.#settle();
      await this.#edit(3);
    }
    await this.#settle();
    await operator.replicate();
    const reader = chance.pick(team.tablets);
    await team.sync(reader);
    await team.check();
    for (const party of [reader, operator.partner ?? []].flat()) await team.checkCopy(party);
    // Plain edits need no turn. They wait for each other, in whatever order their tablets reconnect.
    const mayReject = this.#isBusy || this.#wasAbsent || team.work.subjects.length > 0;
    const rejected = mayReject ? [] : team.tablets.flatMap((tablet) => team.rejectedOf(tablet));
    check(rejected.length === 0, "a resend is rejected without a cause", () => JSON.stringify(rejected));
  }

  async #edit(count: number): Promise<void> {
    const { team } = this;
    const { chance } = this.world.run;
    for (let done = 0; done < count; done += 1) {
      if (chance.is(0.06)) await this.#editOnServer();
      await this.#editOn(chance.pick(team.tablets));
    }
  }

  /** Lets a user contribute to a job, which the dispatcher then finishes. Their resends must keep that order. */
  async #handOver(): Promise<void> {
    const [dispatcher, ...others] = this.team.tablets;
    await this.#editOn(this.world.run.chance.pick(others), "contribute");
    await this.#editOn(dispatcher as Tablet, "finish");
  }

  async #editOn(tablet: Tablet, purpose?: Purpose): Promise<void> {
    const { team } = this;
    const { chance } = this.world.run;
    if (!this.#isBusy || chance.is(0.85)) await team.sync(tablet);
    await team.edit(tablet, purpose);
    if (!this.#isBusy || chance.is(0.85)) await team.sync(tablet, this.#isBusy && chance.is(0.35));
  }

  async #editOnServer(): Promise<void> {
    const { operator, team } = this;
    const { chance } = this.world.run;
    const server = chance.pick([team.node, operator.partner ?? team.node]);
    // A set resolves concurrent writes by the nodes' clocks, which can differ.
    if (server === operator.partner) await operator.replicate();
    for (let count = 1 + chance.below(5); count > 0; count -= 1) await team.edit(server);
    await operator.saveServerWrites();
  }

  /** Delivers all writes. New writes are sent by one tablet at a time, so that the model knows their order. */
  async #settle(): Promise<void> {
    const { team } = this;
    if (!this.#isBusy && team.watcher.isRecovering) {
      if (team.signedIn.length < team.tablets.length) this.#wasAbsent = true;
      await this.#reconnect(team.signedIn);
      await team.connections.catchUp();
      await team.connections.disconnect();
    }
    await team.settle();
  }

  async #reconnect(tablets: readonly Tablet[]): Promise<void> {
    const { team } = this;
    const { run } = this.world;
    const isStaggered = run.chance.is(0.5);
    for (const tablet of run.chance.shuffle(tablets)) {
      run.log(() => `${team.nameOf(tablet)} is online${tablet.autoSync ? ", with autoSync" : ""}`);
      team.connections.connect(tablet);
      if (isStaggered) await team.connections.pass(run.chance.below(STAGGER_MS_MAX));
    }
  }

  /** Compacts or refreshes the running node, which nobody must notice. */
  async #maintain(): Promise<void> {
    const { operator, team } = this;
    await team.settle();
    const upload = await this.#prepareUpload(team.signedIn);
    const outcome = await RestoreCheck.begin(this.world.run, team);
    const finishDownloads = await this.#whileOnline(team.signedIn, upload, () => operator.maintain());
    await team.connections.catchUp();
    await team.connections.disconnect();
    await finishDownloads();
    await outcome.end(new Set(), upload?.job);
  }

  /** Restores the node for tablets that are online or reconnect together, and only resend. One tablet may stay off. */
  async #restoreForAll(): Promise<void> {
    const { operator, team } = this;
    const { run } = this.world;
    const { chance } = run;
    await team.settle();
    const absent = chance.is(0.25) ? chance.pick(team.signedIn) : undefined;
    const present = team.signedIn.filter((tablet) => tablet !== absent);
    for (const tablet of team.tablets) if (!present.includes(tablet)) this.#late.add(tablet);
    this.#wasAbsent ||= this.#late.size > 0;
    const isOnline = chance.is(0.65);
    const upload = isOnline ? await this.#prepareUpload(present) : undefined;
    const outcome = await RestoreCheck.begin(run, team);
    team.passHour();
    const restore = () => operator.restore(operator.chooseLoss(isOnline));
    const finishDownloads = isOnline ? await this.#whileOnline(present, upload, restore) : await restore();
    if (!isOnline) await this.#reconnect(present);
    if (chance.is(0.25)) {
      const count = team.watcher.resendCount + 1 + chance.below(4);
      await team.connections.catchUp(() => team.watcher.resendCount >= count);
      run.nowMs += 1_000;
      await operator.restore(operator.chooseLoss(true));
      for (const tablet of present) team.connections.connect(tablet);
      team.node.endLongPolls();
    }
    await team.connections.catchUp();
    await team.connections.disconnect();
    if (present.length < team.tablets.length) team.passHour();
    await team.settle();
    await finishDownloads?.();
    await outcome.end(this.#late, upload?.job);
    await team.check();
  }

  /** Sometimes lets a user create a job, to which an upload will be open. */
  async #prepareUpload(tablets: readonly Tablet[]): Promise<Upload | undefined> {
    const { team } = this;
    const { chance } = this.world.run;
    if (chance.is(0.5)) return undefined;
    const tablet = chance.pick(tablets);
    const { uuid } = await team.work.createJob(tablet.kinds, team.work.areas[0] as string);
    await team.sync(tablet);
    return { tablet, job: uuid };
  }

  /**
   * Lets an operator act while long polls, an upload and downloads are open. The tablets stay connected. The returned
   * function completes the downloads.
   */
  async #whileOnline(online: readonly Tablet[], upload: Upload | undefined, act: () => Promise<void>): Promise<Finish> {
    const { team } = this;
    const { run } = this.world;
    await this.#reconnect(online);
    await team.connections.catchUp();
    for (const { network } of online) if (network.pollingAt) run.events.add("team: open long polls");
    const finishPages = run.chance.is(0.3) ? await startPagedDownload(run, team) : undefined;
    const finishFile = await startFileDownload(run, team);
    const finishUpload = upload && (await startUpload(run, team, upload.tablet, upload.job));
    await act();
    await finishUpload?.();
    await finishFile();
    for (const tablet of online) team.connections.connect(tablet);
    team.node.endLongPolls();
    return async () => finishPages?.();
  }

  /** Restores the node, and lets the tablets reconnect one by one, between other events. */
  async #restoreForEach(): Promise<void> {
    const { operator, team } = this;
    team.passHour();
    await operator.restore(operator.chooseLoss(false));
    for (let count = this.world.run.chance.below(6); count > 0; count -= 1) await this.#act();
  }

  /** Does one of the things that can happen while the tablets reconnect. */
  async #act(): Promise<void> {
    const { operator, team } = this;
    const { run } = this.world;
    const tablet = run.chance.pick(team.tablets);
    const reconnect = () => team.sync(tablet, run.chance.is(0.3));
    const reconnectAlone = async (): Promise<void> => {
      if (await team.sync(tablet)) return;
      this.#wasAbsent = true;
      team.passHour();
      await team.sync(tablet);
    };
    const restart = async (): Promise<void> => {
      const party = run.chance.pick([team.node, team.node, run.chance.pick(team.signedIn)]);
      run.log(() => `${party.name} restarts`);
      await party.close();
      await party.open();
    };
    const save = () => (run.chance.is(0.5) ? operator.backUp() : operator.replicate());
    const edits = this.#isBusy ? [() => this.#edit(1), () => team.edit(tablet), () => this.#editOnServer()] : [];
    await run.chance.pick([reconnect, reconnect, reconnectAlone, reconnectAlone, restart, save, ...edits])();
  }
}

interface Upload {
  readonly tablet: Tablet;
  readonly job: string;
}
