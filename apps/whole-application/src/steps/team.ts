import { TeamWatcher } from "../checks/team-watcher.js";
import { CATALOGUE } from "../model/rights.js";
import { checkRows, type KindName, type Row } from "../model/row.js";
import { check } from "../model/violation.js";
import { describeWrites, NO_CHANGES, type Write } from "../model/write.js";
import { changesOf, rowOf } from "../world/conversions.js";
import type { Party } from "../world/party.js";
import type { RunContext } from "../world/run-context.js";
import { JOB } from "../world/schema.js";
import { Tablet } from "../world/tablet.js";
import type { NetworkFault } from "../world/tablet-network.js";
import { HOUR_MS } from "../world/test-clock.js";
import { TestNode } from "../world/test-node.js";
import type { World } from "../world/world.js";
import { maybePlanCrash } from "./plan-crash.js";
import { codeOf } from "./write-transaction.js";

/** The other steps and checks never meet a job, so their types do not list this kind. */
const kind = JOB as KindName;

const FAULTS: readonly (NetworkFault | undefined)[] = [
  undefined,
  undefined,
  "lose-response",
  "lose-response",
  "lose-request",
];

/** Each tablet can wait for the others once, and then needs further rounds for its rejections. */
const ROUNDS_MAX = 40;

/** Three tablets on one node, whose users set the values of a few jobs back and forth. */
export class Team {
  readonly watcher: TeamWatcher;
  readonly tablets: readonly Tablet[];
  readonly jobs: string[] = [];
  readonly #run: RunContext;
  readonly #areas: readonly string[];
  /** The values of a register or a map key. With only two, every write finds a value that it accepts. */
  readonly #values: readonly (string | undefined)[];

  constructor(
    private readonly world: World,
    public node: TestNode,
  ) {
    const { run } = world;
    this.#run = run;
    this.watcher = new TeamWatcher(run);
    this.#areas = node.rights.writes.filter((area) => area !== CATALOGUE).slice(0, run.chance.pick([1, 2]));
    this.#values = run.chance.pick([
      [undefined, "done"],
      [undefined, "done", "started"],
    ]);
    const rights = { reads: this.#areas, writes: this.#areas, kinds: [kind] };
    // Without `allows`, the transactions of a request share a commit.
    const allows = run.chance.is(0.5) ? { allows: () => true } : {};
    this.tablets = ["ann", "bob", run.chance.pick(["bob", "eve"])].map((user) => {
      run.teamRights.set(user, { user, ...rights, ...allows });
      return new Tablet(run, { user, rights, server: node, watcherOf: (one) => this.watcher.watcherOf(one) });
    });
  }

  async open(): Promise<void> {
    for (const tablet of this.tablets) await tablet.open();
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.tablets.map((tablet) => tablet.close()));
  }

  async createJobs(party: Party): Promise<void> {
    for (const area of this.#areas) this.jobs.push(await party.kinds[kind].create({ area }));
  }

  /** Lets a user or a server change some of the values that they see, in one transaction. */
  async edit(party: Party): Promise<void> {
    const { chance } = this.#run;
    const writes: Write[] = [];
    const isServer = party instanceof TestNode;
    await party.transact(async ({ [kind]: calls }) => {
      for (let count = isServer ? 1 : chance.pick([1, 1, 2, 3]); count > 0; count -= 1) {
        const entry = await calls.get(chance.pick(this.jobs));
        if (entry === undefined) continue;
        const job = rowOf(entry, kind);
        const write = { ...this.#toggle(job), increment: !isServer && chance.is(0.3) ? 1 : 0 };
        if (chance.is(0.15)) await calls.expect(job.uuid, { status: job.fields.status });
        const tags = [...job.tags, ...write.addedTags].filter((tag) => !write.removedTags.includes(tag));
        // A form also sends the values that it has not changed, which are no writes.
        const form = chance.is(0.25)
          ? {
              tags,
              ...("note" in write.fields ? {} : { [party.schemaVersion === 1 ? "note" : "remark"]: job.fields.note }),
            }
          : {};
        await calls.modify(job.uuid, { ...changesOf(write, party.schemaVersion), ...form });
        writes.push(write);
      }
    });
    this.#run.log(() => `${this.#nameOf(party)}: ${describeWrites(writes)}`);
    if (isServer) this.watcher.execute(writes, party.name);
  }

  /** Syncs a tablet, and returns whether that has succeeded. */
  async sync(tablet: Tablet, hasFaults = false): Promise<boolean> {
    const [run, { network }] = [this.#run, tablet];
    const faults = hasFaults ? Array.from({ length: 4 }, () => run.chance.pick(FAULTS)) : [];
    run.log(() => `${this.#nameOf(tablet)} syncs${hasFaults ? `, with ${faults.join()}` : ""}`);
    if (hasFaults) maybePlanCrash(run, this.node, 3);
    network.server = this.node;
    network.resume(faults);
    try {
      await tablet.db.sync();
      return true;
    } catch (error) {
      if (!hasFaults && codeOf(error) !== "server_busy") throw error;
      run.log(() => `  which fails with ${codeOf(error)}`);
      return false;
    } finally {
      await network.suspend();
      await this.node.recover();
    }
  }

  /** Reconnects the tablets in a random order until none has anything left to send. */
  async settle(): Promise<void> {
    let waiting = this.#run.chance.shuffle(this.tablets);
    for (let round = 0; waiting.length > 0; round += 1) {
      check(round < ROUNDS_MAX, "the tablets do not settle", () => `after ${ROUNDS_MAX} rounds`);
      const token = this.node.db.token();
      for (const tablet of waiting) if (await this.sync(tablet)) waiting = waiting.filter((one) => one !== tablet);
      if (waiting.length > 0 && this.node.db.token() === token) this.world.passTime(HOUR_MS);
    }
    this.watcher.isRecovering = false;
  }

  /** Checks the jobs on the team's node, and that the other parties have the same values. */
  async check(others: readonly Party[]): Promise<void> {
    await this.watcher.review(this.node, this.jobs);
    const jobs = await this.#read(this.node);
    for (const job of jobs) this.watcher.checkJob(job, this.tablets);
    for (const party of others) checkRows(await this.#read(party), jobs, "a job differs", party.name);
  }

  async #read({ kinds, name }: Party): Promise<Row[]> {
    const entries = await Promise.all(this.jobs.map((uuid) => kinds[kind].get(uuid)));
    check(entries.every(Boolean), "an entry is lost", () => `a job on ${name}`);
    return entries.flatMap((entry) => (entry ? rowOf(entry, kind) : []));
  }

  #toggle({ fields, tags, uuid }: Row): Write {
    const { chance } = this.#run;
    const write: Write = { ...NO_CHANGES, op: "modify", kind, uuid };
    const field = chance.pick(["status", "status", "note", "labels.de", "labels.de", "labels.fr", "tags", "tags"]);
    if (field === "tags") {
      const tag = chance.pick(["urgent", "urgent", "billed"]);
      return { ...write, [tags.includes(tag) ? "removedTags" : "addedTags"]: [tag] };
    }
    const values = this.#values.map((value) => value ?? (field === "status" ? "open" : undefined));
    return { ...write, fields: { [field]: chance.pick(values.filter((value) => value !== fields[field])) } };
  }

  #nameOf(party: Party): string {
    return party instanceof Tablet ? `tablet ${this.tablets.indexOf(party) + 1} of ${party.name}` : party.name;
  }
}
