import type { Kinds } from "@concordat/replica";
import { withRemovals } from "@concordat/replica/internal";
import type { Rights } from "@concordat/sync";
import { CATALOGUE } from "../model/rights.js";
import { type Fields, findRow, type KindName, type Row } from "../model/row.js";
import { NO_CHANGES, type Write } from "../model/write.js";
import { changesOf, FILE_TYPE, fileBytesOf, rowOf } from "../world/conversions.js";
import { type AllKindCalls, kindCallsOf } from "../world/kind-calls.js";
import type { Party } from "../world/party.js";
import type { RunContext } from "../world/run-context.js";
import { JOB, TASK } from "../world/schema.js";
import type { Tablet } from "../world/tablet.js";
import type { TestNode } from "../world/test-node.js";

/** The user who moves and deletes jobs, and who sees all areas of the team. */
export const DISPATCHER = "ann";

/** No site has these areas, so a moved job never takes part in the incidents of the other steps. */
const DISTRICTS = ["north", "south"];

const SUBJECTS = ["deletions", "moves", "files", "rules"] as const;

type Subject = (typeof SUBJECTS)[number];

/**
 * A contribution adds a task or a file to a job. Finishing closes, moves or deletes the latest job, after which that
 * contribution would be rejected.
 */
export type Purpose = "contribute" | "finish";

/** Decides what the users of a team may do, and makes their writes. */
export class TeamWork {
  /** What the users do in addition to setting values back and forth. */
  readonly subjects: readonly Subject[];
  readonly areas: readonly string[];
  /** The job of each task of this shift, and each job itself. */
  readonly jobsByUuid = new Map<string, string>();
  /** The values of a register or a map key. With only two, every write finds a value that it accepts. */
  readonly #values: readonly (string | undefined)[];
  /** Without `allows`, the transactions of a request share a commit. */
  readonly #hasAllows: boolean;
  #latestJob: string | undefined;

  constructor(
    private readonly run: RunContext,
    node: TestNode,
  ) {
    const { chance } = run;
    const mayMove = node.role === "hub" && !run.has("fixed");
    const subjects = chance.is(0.25) ? [] : SUBJECTS.filter(() => chance.is(0.7));
    this.subjects = subjects.filter((subject) => subject !== "moves" || mayMove);
    const own = node.rights.writes.filter((area) => area !== CATALOGUE).slice(0, chance.pick([1, 2]));
    this.areas = this.subjects.includes("moves") ? DISTRICTS : own;
    this.#values = chance.pick([
      [undefined, "done"],
      [undefined, "done", "started"],
    ]);
    this.#hasAllows = this.subjects.includes("rules") || chance.is(0.3);
  }

  /** Returns the areas of a user. A job that moves leaves or reaches Bob's devices. */
  areasOf(user: string): readonly string[] {
    return this.subjects.includes("moves") && user === "bob" ? this.areas.slice(0, 1) : this.areas;
  }

  rightsOf(user: string): Rights<Kinds> {
    const allows: Rights<Kinds>["allows"] = async ({ after, before, kind }, reader) => {
      if (!this.subjects.includes("rules")) return true;
      if (kind === JOB) return user === DISPATCHER || !before || after?.attributes.area === before.attributes.area;
      if (before || !after) return true;
      const job = await kindCallsOf(reader)[JOB].get(String(after.attributes.job));
      return job?.attributes.status !== "done" || { reason: "The job is done." };
    };
    const areas = this.areasOf(user);
    return { user, reads: areas, writes: areas, kinds: [JOB, TASK], ...(this.#hasAllows && { allows }) };
  }

  /** Returns the jobs and tasks of this shift that a party has. */
  async read(kinds: AllKindCalls): Promise<Row[]> {
    const rows: Row[] = [];
    for (const [uuid, job] of this.jobsByUuid) {
      const kind = uuid === job ? JOB : TASK;
      const entry = await kinds[kind].get(uuid);
      if (entry) rows.push(rowOf(entry, kind));
    }
    return rows;
  }

  createJob(kinds: AllKindCalls, area: string): Promise<Write> {
    return this.#create(kinds, JOB, { area });
  }

  /** Lets a user make one transaction, or write one file. */
  async act(tablet: Tablet, purpose?: Purpose): Promise<Write[]> {
    const { chance } = this.run;
    const { kinds, name } = tablet;
    const rows = await this.read(kinds);
    const [jobs, tasks] = [rows.filter(({ kind }) => kind === JOB), rows.filter(({ kind }) => kind === TASK)];
    const createJob = async () => [await this.createJob(kinds, chance.pick(this.areasOf(name)))];
    if (jobs.length === 0) return createJob();
    const job = (purpose === "finish" && findRow(jobs, this.#latestJob)) || chance.pick(jobs);
    this.#latestJob = job.uuid;
    const { area, status } = job.fields;
    const has = (subject: Subject): boolean => this.subjects.includes(subject);
    const mayDispatch = (subject: Subject): boolean => has(subject) && name === DISPATCHER;
    const edit = () => this.edit(tablet);
    const contributions = [
      (has("deletions") || has("moves") || has("rules")) && status !== "done" && (() => this.#book(tablet, job)),
      has("files") && (() => this.writeFile(tablet, job)),
    ];
    const endings = [
      has("rules") && (() => this.#set(tablet, job, { status: status === "done" ? "open" : "done" })),
      mayDispatch("deletions") && (() => this.#delete(kinds, job)),
      mayDispatch("moves") && (() => this.#set(tablet, job, { area: this.areas.find((one) => one !== area) })),
    ];
    const others = [
      has("deletions") && jobs.length < 3 && createJob,
      has("deletions") && tasks.length > 0 && (() => this.#delete(kinds, chance.pick(tasks))),
    ];
    const any = [edit, edit, edit, ...contributions, ...endings, ...others];
    const actions = { any, contribute: contributions, finish: endings }[purpose ?? "any"].filter(
      (one) => one !== false,
    );
    return actions.length > 0 ? chance.pick(actions)() : edit();
  }

  /** Lets a user or a server change some of the values that they see, in one transaction. */
  async edit(party: Party): Promise<Write[]> {
    const { chance } = this.run;
    const writes: Write[] = [];
    const isServer = party.role !== "tablet";
    await party.transact(async (kinds) => {
      for (let count = isServer ? 1 : chance.pick([1, 1, 2, 3]); count > 0; count -= 1) {
        const rows = await this.read(kinds);
        if (rows.length === 0) return;
        const row = chance.pick(rows);
        const write = { ...this.#toggle(row), increment: !isServer && chance.is(0.3) ? 1 : 0 };
        if (chance.is(0.15)) await kinds[row.kind].expect(row.uuid, { status: row.fields.status });
        const tags = [...row.tags, ...write.addedTags].filter((tag) => !write.removedTags.includes(tag));
        const note = "note" in write.fields ? {} : { [party.schemaVersion === 1 ? "note" : "remark"]: row.fields.note };
        // A form also sends the values that it has not changed. In a whole set or with `seen`, they are no writes.
        const isForm = chance.is(0.25);
        await kinds[row.kind].modify(row.uuid, { ...changesOf(write, party.schemaVersion), ...(isForm && { tags }) });
        if (isForm) await kinds[row.kind].modify(row.uuid, note, { seen: note });
        writes.push(write);
      }
    });
    return writes;
  }

  /** Attaches, replaces or removes the file of a job. */
  async writeFile({ kinds }: Tablet, { fields, uuid }: Pick<Row, "fields" | "uuid">): Promise<Write[]> {
    const image = fields.image !== undefined && this.run.chance.is(0.3) ? undefined : this.run.nextMarker();
    if (image) await kinds[JOB].putFile(uuid, "image", new File([fileBytesOf(image)], image, { type: FILE_TYPE }));
    else await kinds[JOB].deleteFile(uuid, "image");
    return [{ ...NO_CHANGES, op: "modify", kind: JOB, uuid, fields: { image } }];
  }

  /** Adds a task to a job, and counts the task there. */
  async #book(tablet: Tablet, { uuid }: Row): Promise<Write[]> {
    const writes: Write[] = [{ ...NO_CHANGES, op: "modify", kind: JOB, uuid, increment: 1 }];
    await tablet.transact(async (kinds) => {
      await kinds[JOB].modify(uuid, { points: { increment: 1 } });
      writes.push(await this.#create(kinds, TASK, { job: uuid }));
    });
    return writes;
  }

  async #create(kinds: AllKindCalls, kind: KindName, fields: Fields): Promise<Write> {
    const uuid = await kinds[kind].create(fields);
    this.jobsByUuid.set(uuid, String(fields.job ?? uuid));
    return { ...NO_CHANGES, op: "create", kind, uuid, fields };
  }

  async #set({ kinds }: Tablet, { kind, uuid }: Row, fields: Fields): Promise<Write[]> {
    await kinds[kind].modify(uuid, withRemovals(fields));
    return [{ ...NO_CHANGES, op: "modify", kind, uuid, fields }];
  }

  async #delete(kinds: AllKindCalls, { kind, uuid }: Row): Promise<Write[]> {
    await kinds[kind].delete(uuid);
    return [{ ...NO_CHANGES, op: "delete", kind, uuid }];
  }

  #toggle({ fields, kind, tags, uuid }: Row): Write {
    const { chance } = this.run;
    const write: Write = { ...NO_CHANGES, op: "modify", kind, uuid };
    const field = chance.pick(["status", "status", "note", "labels.de", "labels.de", "labels.fr", "tags", "tags"]);
    if (field === "tags") {
      const tag = chance.pick(["urgent", "urgent", "billed"]);
      return { ...write, [tags.includes(tag) ? "removedTags" : "addedTags"]: [tag] };
    }
    const values = this.#values.map((value) => value ?? (field === "status" ? "open" : undefined));
    return { ...write, fields: { [field]: chance.pick(values.filter((value) => value !== fields[field])) } };
  }
}
