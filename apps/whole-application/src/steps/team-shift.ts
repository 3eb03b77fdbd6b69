// A team edits its jobs on one node, which is restored up to three times. The tablets reconnect in any order.
import { check } from "../model/violation.js";
import { Chance } from "../world/chance.js";
import { pull, refresh } from "../world/replication.js";
import { DAY_MS, HOUR_MS } from "../world/test-clock.js";
import type { Backup, TestNode } from "../world/test-node.js";
import type { World } from "../world/world.js";
import { guardCopies } from "./disaster-steps.js";
import { observeRelayedMoves } from "./operator-steps.js";
import { OUTAGE_MS_MAX, resendDoubtedSales, saveLastCopies } from "./promise-limits.js";
import { runRetention } from "./retention-step.js";
import { settle } from "./settle.js";
import { Team } from "./team.js";

/** A run has one shift in this many steps. If the feature is forced on, a shift follows every tenth step. */
const STEPS_PER_SHIFT = 80;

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
    await new Shift(world, team, partner).work();
  } finally {
    await team.close();
  }
};

class Shift {
  /** In a calm shift, the tablets only resend confirmed writes after a restore. */
  readonly #isCalm: boolean;
  /** The backups that have all writes of the server, which no device could resend. */
  #backups: Backup[] = [];
  /** Whether the partner has some of the tablets' writes, so that a restored node must catch up first. */
  #isReplicated = false;
  /** Whether a tablet has stayed offline for longer than the others wait for its writes. */
  #wasAbsent = false;

  constructor(
    private readonly world: World,
    private readonly team: Team,
    private readonly partner: TestNode | undefined,
  ) {
    this.#isCalm = world.run.chance.is(0.4);
  }

  async work(): Promise<void> {
    const { partner, team } = this;
    const { run } = this.world;
    const { chance } = run;
    run.log(() => `a team starts a ${this.#isCalm ? "calm" : "busy"} shift on ${team.node.name}`);
    run.events.add(`team: ${this.#isCalm ? "calm" : "busy"} shifts`);
    const creator = chance.is(0.25) ? chance.pick(team.tablets) : undefined;
    if (creator) await team.sync(creator);
    await team.createJobs(creator ?? team.node);
    await this.#saveServerWrites();
    this.#isReplicated = false;
    if (creator) await team.sync(creator);
    await this.#edit(5 + chance.below(5));
    for (let restores = chance.pick([1, 1, 2, 2, 3]); restores > 0; restores -= 1) {
      await this.#restore();
      for (let count = chance.below(6); count > 0; count -= 1) await this.#act();
      if (restores === 1 || chance.is(0.7)) continue;
      await team.settle();
      await this.#edit(3);
    }
    await team.settle();
    await this.#replicate();
    const reader = chance.pick(team.tablets);
    await team.sync(reader);
    await team.check(partner ? [reader, partner] : [reader]);
    const rejected = this.#isCalm && !this.#wasAbsent ? team.tablets.flatMap(({ db }) => db.status().rejected) : [];
    check(rejected.length === 0, "a resend is rejected without a cause", () => JSON.stringify(rejected));
  }

  async #edit(count: number): Promise<void> {
    const { team } = this;
    const { chance } = this.world.run;
    for (let done = 0; done < count; done += 1) {
      const tablet = chance.pick(team.tablets);
      if (chance.is(0.06)) await this.#editOnServer();
      if (this.#isCalm || chance.is(0.85)) await team.sync(tablet);
      await team.edit(tablet);
      if (this.#isCalm || chance.is(0.85)) await team.sync(tablet, !this.#isCalm && chance.is(0.35));
    }
  }

  /** Does one of the things that can happen while the tablets reconnect. */
  async #act(): Promise<void> {
    const { team, world } = this;
    const { run } = world;
    const tablet = run.chance.pick(team.tablets);
    const reconnect = () => team.sync(tablet, run.chance.is(0.3));
    const reconnectAlone = async (): Promise<void> => {
      if (await team.sync(tablet)) return;
      this.#wasAbsent = true;
      world.passTime(HOUR_MS);
      await team.sync(tablet);
    };
    const restart = async (): Promise<void> => {
      const party = run.chance.pick([team.node, team.node, tablet]);
      run.log(() => `${party.name} restarts`);
      await party.close();
      await party.open();
    };
    const save = () => (run.chance.is(0.5) ? this.#backUp() : this.#replicate());
    const edits = this.#isCalm ? [] : [() => this.#edit(1), () => team.edit(tablet), () => this.#editOnServer()];
    await run.chance.pick([reconnect, reconnect, reconnectAlone, reconnectAlone, restart, save, ...edits])();
  }

  async #editOnServer(): Promise<void> {
    const { partner, team } = this;
    const { chance } = this.world.run;
    const server = chance.pick([team.node, partner ?? team.node]);
    // A set resolves concurrent writes by the nodes' clocks, which can differ.
    if (server === partner) await this.#replicate();
    for (let count = 1 + chance.below(5); count > 0; count -= 1) await team.edit(server);
    await this.#saveServerWrites();
  }

  async #saveServerWrites(): Promise<void> {
    await this.#replicate();
    this.#backups = [];
    await this.#backUp();
  }

  async #backUp(): Promise<void> {
    const { node } = this.team;
    this.world.run.log(() => `${node.name} is backed up`);
    // The other steps keep their own, older backup.
    const { backup } = node;
    this.#backups.push(await node.backUp());
    node.backup = backup;
  }

  async #replicate(): Promise<void> {
    const { partner, team, world } = this;
    if (partner === undefined) return;
    world.run.log(() => `${team.node.name} and ${partner.name} exchange their writes`);
    await pull({ consumer: team.node, supplier: partner });
    await pull({ consumer: partner, supplier: team.node });
    this.#isReplicated = true;
  }

  async #restore(): Promise<void> {
    const { partner, team, world } = this;
    const { run } = world;
    const lost = team.node;
    const way = run.chance.pick(["in place", "on a spare", partner ? "from a copy" : "on a spare"] as const);
    const position = way === "from a copy" ? 0 : run.chance.below(this.#backups.length);
    run.log(() => `${lost.name} is restored ${way}, to the state of backup ${position + 1}`);
    run.events.add(`team: restores ${way}`);
    await team.watcher.review(lost, team.jobs);
    team.watcher.isRecovering = true;
    if (way !== "in place") await lost.close();
    world.passTime(HOUR_MS);
    const node = way === "in place" ? lost : world.createSpare(lost);
    if (node !== lost) await node.open();
    world.replace(lost, node);
    team.node = node;
    const { backup } = lost;
    const known = node.db.status().losses?.map(({ id }) => id);
    // The later backups belong to a history that the operator has given up.
    this.#backups.length = position + 1;
    if (partner && way === "from a copy")
      await refresh({ consumer: node, supplier: partner }, { discardLocalChanges: true });
    else await node.restore(this.#backups[position] as Backup);
    node.backup = backup;
    // A site that is restored in place reports the unsent writes that it discards.
    for (const { id } of node.db.status().losses ?? [])
      if (!known?.includes(id)) await node.hub?.db.acknowledgeLoss(id);
    guardCopies(world, node);
    if (partner && this.#isReplicated) await pull({ consumer: node, supplier: partner });
    for (const site of world.sites) if (site.hub === node) await observeRelayedMoves(run, site, node);
  }
}
