import { guardCopies } from "../steps/disaster-steps.js";
import { observeRelayedMoves } from "../steps/operator-steps.js";
import { pull, refresh } from "../world/replication.js";
import type { Backup, TestNode } from "../world/test-node.js";
import type { World } from "../world/world.js";
import { createParts, duringBatchedJob } from "./open-work.js";
import type { Team } from "./team.js";

/** The ways to lose a node's latest writes. The first two keep the node running. */
export type Loss = "in place" | "by a refresh" | "on a spare" | "from a copy";

/** Backs up, restores, refreshes and compacts a team's node. */
export class Operator {
  /** The backups that have all writes of the server, which no device could resend. */
  #backups: Backup[] = [];
  /** Whether the partner has some of the tablets' writes, so that a restored node must catch up first. */
  #isReplicated = false;
  /** The tag of the entries that batched jobs change, in a shift with such jobs. */
  #partTag: string | undefined;

  constructor(
    private readonly world: World,
    private readonly team: Team,
    readonly partner: TestNode | undefined,
  ) {}

  /** Saves the state from before the tablets' work. */
  async prepare(): Promise<void> {
    const { run } = this.world;
    if (run.uses("batch", 0.4)) this.#partTag = await createParts(run, this.team);
    await this.saveServerWrites();
    this.#isReplicated = false;
  }

  async saveServerWrites(): Promise<void> {
    await this.replicate();
    this.#backups = [];
    await this.backUp();
  }

  async backUp(): Promise<void> {
    const { node } = this.team;
    this.world.run.log(() => `${node.name} is backed up`);
    // The other steps keep their own, older backup.
    const { backup } = node;
    this.#backups.push(await node.backUp());
    node.backup = backup;
  }

  async replicate(): Promise<void> {
    const { partner, team, world } = this;
    if (partner === undefined) return;
    world.run.log(() => `${team.node.name} and ${partner.name} exchange their writes`);
    await pull({ consumer: team.node, supplier: partner });
    await pull({ consumer: partner, supplier: team.node });
    this.#isReplicated = true;
  }

  /** Compacts the running node, or refreshes it. Both keep all writes. */
  async maintain(): Promise<void> {
    const [{ partner, world }, { node }] = [this, this.team];
    const isRefresh = partner !== undefined && world.run.chance.is(0.5);
    world.run.log(() => `${node.name} is ${isRefresh ? "refreshed" : "compacted"}`);
    world.run.events.add(`team: ${isRefresh ? "refreshes that keep all writes" : "compactions"}`);
    const link = { consumer: node, supplier: partner as TestNode };
    await this.#act(false, () => (isRefresh ? refresh(link, { localDeletions: "keep" }) : node.db.compact()));
  }

  chooseLoss(isRunning: boolean): Loss {
    const { chance } = this.world.run;
    const running: Loss[] = ["in place", "in place", this.partner ? "by a refresh" : "in place"];
    return chance.pick(
      isRunning ? running : [chance.pick(running), "on a spare", this.partner ? "from a copy" : "on a spare"],
    );
  }

  /** Replaces the node's database with an earlier one. A spare starts an hour after the loss. */
  async restore(way: Loss): Promise<void> {
    const { partner, team, world } = this;
    const { run } = world;
    const lost = team.node;
    const [isRunning, isCopy] = [
      way === "in place" || way === "by a refresh",
      way === "by a refresh" || way === "from a copy",
    ];
    const position = isCopy ? 0 : run.chance.below(this.#backups.length);
    run.log(() => `${lost.name} is restored ${way}, to the state of backup ${position + 1}`);
    run.events.add(`team: restores ${way}`);
    await team.watcher.review(lost);
    team.watcher.isRecovering = true;
    const node = isRunning ? lost : await this.#startSpare();
    world.replace(lost, node);
    team.connections.node = node;
    const { backup } = lost;
    const known = node.db.status().losses?.map(({ id }) => id);
    // The later backups belong to a history that the operator has given up.
    this.#backups.length = position + 1;
    const copy = () => refresh({ consumer: node, supplier: partner as TestNode }, { discardLocalChanges: true });
    const replace = () => (isCopy ? node.discardWrites(copy) : node.restore(this.#backups[position] as Backup));
    await (isRunning ? this.#act(true, replace) : replace());
    node.backup = backup;
    // A site that is restored in place reports the unsent writes that it discards.
    for (const { id } of node.db.status().losses ?? [])
      if (!known?.includes(id)) await node.hub?.db.acknowledgeLoss(id);
    guardCopies(world, node);
    if (partner && this.#isReplicated) await pull({ consumer: node, supplier: partner });
    for (const site of world.sites) if (site.hub === node) await observeRelayedMoves(run, site, node);
  }

  async #startSpare(): Promise<TestNode> {
    const { team, world } = this;
    await team.node.close();
    team.passHour();
    const spare = world.createSpare(team.node);
    await spare.open();
    return spare;
  }

  async #act(isDiscarding: boolean, act: () => Promise<unknown>): Promise<void> {
    const tag = this.#partTag;
    await (tag === undefined ? act() : duringBatchedJob(this.world.run, this.team, { act, isDiscarding, tag }));
  }
}
