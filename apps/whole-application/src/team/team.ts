import type { RejectedTransaction } from "@concordat/client";
import { areaOf, checkRows, type Row } from "../model/row.js";
import { check } from "../model/violation.js";
import { describeWrites } from "../model/write.js";
import { maybePlanCrash } from "../steps/plan-crash.js";
import { codeOf } from "../steps/write-transaction.js";
import type { Party } from "../world/party.js";
import type { RunContext } from "../world/run-context.js";
import { JOB, TASK } from "../world/schema.js";
import { Tablet } from "../world/tablet.js";
import type { TabletDisk } from "../world/tablet-disk.js";
import type { NetworkFault } from "../world/tablet-network.js";
import { HOUR_MS } from "../world/test-clock.js";
import type { TestNode } from "../world/test-node.js";
import type { World } from "../world/world.js";
import { Connections } from "./connections.js";
import { TeamWatcher } from "./team-watcher.js";
import { DISPATCHER, type Purpose, TeamWork } from "./team-work.js";

const FAULTS: readonly (NetworkFault | undefined)[] = [
  undefined,
  undefined,
  "lose-response",
  "lose-response",
  "lose-request",
];

/** Each tablet can wait for the others once, and then needs further rounds for its rejections. */
const ROUNDS_MAX = 40;

/** Three devices on one node, whose users work on a few jobs. */
export class Team {
  readonly work: TeamWork;
  readonly connections: Connections;
  readonly watcher: TeamWatcher;
  /** The client of each user on each device. Two users can take turns on one device. */
  readonly tablets: readonly Tablet[];
  readonly #run: RunContext;
  readonly #startedAtMs: number;
  /** The clients that are not open, each with its rejected items. */
  readonly #signedOut = new Map<Tablet, readonly RejectedTransaction[]>();

  constructor(
    private readonly world: World,
    node: TestNode,
  ) {
    const { run } = world;
    this.#run = run;
    this.#startedAtMs = run.nowMs;
    this.work = new TeamWork(run, node);
    this.connections = new Connections(run, node);
    this.watcher = new TeamWatcher(run, this.connections, this.work.jobsByUuid);
    const tablets = [DISPATCHER, "bob", run.chance.pick(["bob", "eve"])].map((user) => this.createTablet(user));
    if (run.chance.is(0.25)) tablets.push(this.createTablet("joe", tablets[2]?.disk));
    this.tablets = tablets;
    for (const tablet of tablets) this.#signedOut.set(tablet, []);
  }

  get node(): TestNode {
    return this.connections.node;
  }

  get signedIn(): Tablet[] {
    return this.tablets.filter((tablet) => !this.#signedOut.has(tablet));
  }

  createTablet(user: string, disk?: TabletDisk): Tablet {
    const [run, areas] = [this.#run, this.work.areasOf(user)];
    run.teamRights.set(user, this.work.rightsOf(user));
    const rights = { reads: areas, writes: areas, kinds: [JOB, TASK] };
    const watcherOf = (tablet: Tablet) => this.watcher.watcherOf(tablet);
    const tablet = new Tablet(run, { user, rights, server: this.node, disk, watcherOf });
    return Object.assign(tablet, { autoSync: run.chance.is(0.7), fileCacheBytesMax: undefined });
  }

  async open(): Promise<void> {
    for (const tablet of this.tablets) await this.signIn(tablet);
  }

  async close(): Promise<void> {
    this.connections.stop();
    await Promise.allSettled(this.signedIn.map((tablet) => tablet.close()));
  }

  /** Opens a user's client. Another user of that device signs out first. */
  async signIn(tablet: Tablet): Promise<void> {
    if (!this.#signedOut.has(tablet)) return;
    const other = this.signedIn.find(({ disk }) => disk === tablet.disk);
    if (other) {
      this.#run.log(() => `${other.name} signs out, and ${tablet.name} signs in`);
      this.#run.events.add("team: changes of user");
      this.#signedOut.set(other, other.db.status().rejected);
      await other.db.close({ signOut: true });
      await other.close();
    }
    await tablet.open();
    this.#signedOut.delete(tablet);
  }

  rejectedOf(tablet: Tablet): readonly RejectedTransaction[] {
    return this.#signedOut.get(tablet) ?? tablet.db.status().rejected;
  }

  /** Lets up to an hour pass. The shift then has lasted for whole hours, as the other steps require. */
  completeHour(): void {
    const run = this.#run;
    const restMs = (run.nowMs - this.#startedAtMs) % HOUR_MS;
    if (restMs > 0) this.world.passTime(HOUR_MS - restMs);
  }

  /** Lets at least an hour pass. */
  passHour(): void {
    this.world.passTime(HOUR_MS);
  }

  async createJobs(party: Party): Promise<void> {
    for (const area of this.work.areas) {
      const write = await this.work.createJob(party.kinds, area);
      if (!(party instanceof Tablet)) this.watcher.execute([write], party);
    }
  }

  /** Lets a user or a server make one write. */
  async edit(party: Party, purpose?: Purpose): Promise<void> {
    if (party instanceof Tablet) await this.signIn(party);
    const writes = await (party instanceof Tablet ? this.work.act(party, purpose) : this.work.edit(party));
    this.#run.log(() => `${this.nameOf(party)}: ${describeWrites(writes)}`);
    if (!(party instanceof Tablet)) this.watcher.execute(writes, party);
  }

  /** Syncs a tablet while the others are offline, and returns whether that has succeeded. */
  async sync(tablet: Tablet, hasFaults = false): Promise<boolean> {
    const run = this.#run;
    await this.signIn(tablet);
    const faults = hasFaults ? Array.from({ length: 4 }, () => run.chance.pick(FAULTS)) : [];
    run.log(() => `${this.nameOf(tablet)} syncs${hasFaults ? `, with ${faults.join()}` : ""}`);
    if (hasFaults) maybePlanCrash(run, this.node, 3);
    const failure = await this.connections.syncOnce(tablet, faults);
    await this.node.recover();
    if (failure === undefined) return true;
    if (!hasFaults && codeOf(failure) !== "server_busy") throw failure;
    run.log(() => `  which fails with ${codeOf(failure)}`);
    return false;
  }

  /** Syncs the tablets one by one, in a random order, until none has anything left to send. */
  async settle(): Promise<void> {
    let waiting = this.#run.chance.shuffle(this.tablets);
    for (let round = 0; waiting.length > 0; round += 1) {
      check(round < ROUNDS_MAX, "the tablets do not settle", () => `after ${ROUNDS_MAX} rounds`);
      const token = this.node.db.token();
      for (const tablet of waiting) if (await this.sync(tablet)) waiting = waiting.filter((one) => one !== tablet);
      if (waiting.length > 0 && this.node.db.token() === token) this.passHour();
    }
    this.watcher.isRecovering = false;
  }

  read({ kinds }: Party = this.node): Promise<Row[]> {
    return this.work.read(kinds);
  }

  /** Checks the jobs and tasks on the team's node. */
  async check(): Promise<void> {
    await this.watcher.review(this.node);
    const rejected = this.tablets.flatMap((tablet) => this.rejectedOf(tablet));
    await this.watcher.checkRows(this.node, await this.read(), rejected);
  }

  /** Checks that a party has the node's jobs and tasks, as far as it may read them. */
  async checkCopy(party: Party): Promise<void> {
    const expected = (await this.read()).filter((row) => this.work.areasOf(party.name).includes(areaOf(row)));
    checkRows(await this.read(party), expected, "a job differs", party.name);
  }

  nameOf(party: Party): string {
    return party instanceof Tablet ? `tablet ${this.tablets.indexOf(party) + 1} of ${party.name}` : party.name;
  }
}
