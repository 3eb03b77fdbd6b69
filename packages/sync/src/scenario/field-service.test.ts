// Runs the program of `docs/guides/sharing.md` through seeded histories. Three technicians work offline while their
// jobs are reassigned, connections break, deadlines pass, and one of them leaves. Odd seeds also restore the server.
// A ledger records each piece of work. The server must have it once, or its phone must list it as rejected. Without a
// restore, only work that was still unsent at a deadline may be rejected. If a phone stays offline after a restore
// until its resend period has ended, the server must report the gap.

import { type Client, type ClientStorage, memoryClientStorage } from "@concordat/client";
import type { Uuid } from "@concordat/replica";
import { expect, onTestFinished, test } from "vitest";
import { type FieldKinds, type FieldService, startFieldService } from "../testing/field-service.js";
import { DAY_MS, SyncWorld, seededRandom } from "../testing/sync-world.js";

const FIRST_SEED = Number(process.env.CONCORDAT_FIELD_SEED ?? 1);
const SEEDS = Array.from({ length: Number(process.env.CONCORDAT_FIELD_SEEDS ?? 14) }, (_, at) => FIRST_SEED + at);
const TECHNICIANS = ["ann", "bob", "cy"];
const STEPS = 120;
const RESEND_PERIOD_MS = 6 * DAY_MS;

interface Work {
  readonly user: string;
  readonly job: Uuid;
  readonly kind: "note" | "photo";
  readonly uuid: Uuid;
  /** A note's transaction also takes these valves from the van. */
  readonly valves: number;
  isSent?: boolean;
  isLate?: boolean;
  arrivedMs?: number;
  /** Whether the server still lacked the work when its resend period ended. */
  hasExpired?: boolean;
}

class History {
  readonly world = new SyncWorld();
  readonly ledger: Work[] = [];
  readonly jobs: Uuid[] = [];
  readonly phones = new Map<string, Client<FieldKinds>>();
  readonly storages = new Map<string, ClientStorage>();
  readonly storeNames = new Set<string>();
  readonly offline = new Set<string>();
  /** The time until which each technician may deliver work on a job that has been taken away. */
  readonly deadlines = new Map<string, number>();
  readonly random;
  service!: FieldService;
  backup = { chunks: [] as Uint8Array[], madeMs: 0, hasLeaver: false };
  hasLeaver = false;
  wasRestored = false;
  lossRate = 0;

  constructor(readonly seed: number) {
    this.random = seededRandom(`field service ${seed}`);
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random.fraction() * items.length)] as T;
  }

  phone(user: string) {
    return this.phones.get(user) as Client<FieldKinds>;
  }

  async start() {
    this.service = await startFieldService(this.world, {
      storageOf: (user) => {
        const storage = this.storages.get(user) ?? memoryClientStorage();
        this.storages.set(user, storage);
        const open = (name: string) => {
          this.storeNames.add(name);
          return storage.open(name);
        };
        return { ...storage, open };
      },
      transmit: () => {
        if (this.random.fraction() < this.lossRate) throw new TypeError("The connection was reset.");
      },
    });
    const { db } = this.service;
    onTestFinished(async () => {
      for (const one of [...this.phones.values(), db]) await one.close();
    });
    for (const user of TECHNICIANS) {
      await db.kinds.van.create({ area: "north", driver: user });
      const customer = await db.kinds.customer.create({ area: "north" });
      for (const assignee of [user, this.pick(TECHNICIANS)]) {
        const job = await db.kinds.job.create({ area: "north", customer });
        this.jobs.push(job);
        await this.reassign(job, assignee);
      }
    }
    for (const user of [...TECHNICIANS, "dora"]) {
      await this.reload(user);
      await this.phone(user).sync();
    }
    await this.backUp();
  }

  async step() {
    const user = this.pick(TECHNICIANS);
    const staying = this.hasLeaver ? ["ann", "bob"] : TECHNICIANS;
    const actions: [weight: number, run: () => unknown][] = [
      [24, () => this.work(user)],
      [8, () => this.offline.has(user) || this.sync(user, 0)],
      [12, () => this.offline.has(user) || this.sync(user, this.pick([0, 0, 0.25]))],
      [12, () => this.reassign(this.pick(this.jobs), this.pick(staying))],
      [6, () => this.offline.delete(user) || this.offline.add(user)],
      [5, () => this.pass(this.pick([600_000, DAY_MS / 2, 2 * DAY_MS]))],
      [3, () => this.reload(user)],
      [2, () => this.backUp()],
      [1, () => this.hasLeaver || this.leave()],
      [3 * (this.seed % 2), () => this.restore()],
    ];
    this.world.nowMs += 1_000;
    await this.pick(actions.flatMap(([weight, run]) => Array.from({ length: weight }, () => run)))();
  }

  /** Works on a job that the phone shows as the technician's own. */
  async work(user: string) {
    const phone = this.phone(user);
    const { entries } = await phone.kinds.job.query({ where: { assignee: user } });
    const van = await phone.kinds.van.first();
    if (entries.length === 0 || !van) return;
    const { uuid: job, attributes } = this.pick(entries);
    if (this.pick([true, false])) {
      const uuid = await phone.kinds.photo.create({ job });
      await phone.kinds.photo.putFile(uuid, "image", new File([uuid], "photo.jpg", { type: "image/jpeg" }));
      this.ledger.push({ user, job, kind: "photo", uuid, valves: 0 });
      return;
    }
    const valves = this.pick([1, 2, 3]);
    const changesJob = this.pick([true, false]);
    const { result: uuid } = await phone.transact(async ({ kinds }) => {
      await kinds.van.modify(van.uuid, { valves: { increment: -valves } });
      if (changesJob) await kinds.job.modify(job, { isDone: !attributes.isDone });
      return kinds.note.create({ job, text: `Used ${valves} valves.` });
    });
    this.ledger.push({ user, job, kind: "note", uuid, valves });
  }

  async sync(user: string, lossRate: number) {
    const phone = this.phone(user);
    const unsent = this.ledger.filter((work) => work.user === user && !work.isSent);
    for (const work of unsent) work.isLate ||= this.world.nowMs >= (this.deadlines.get(user + work.job) ?? Infinity);
    for (const work of this.ledger)
      if (work.user === user && this.world.nowMs - (work.arrivedMs ?? Infinity) > RESEND_PERIOD_MS)
        work.hasExpired ||= !(await this.hasArrived(work));
    this.lossRate = lossRate;
    await phone.sync().catch((error: unknown) => {
      if (lossRate === 0 && !this.wasRestored) throw error;
    });
    this.lossRate = 0;
    if (phone.status().unsent === 0) for (const work of unsent) work.isSent = true;
    for (const work of unsent) if (await this.service.db.get(work.uuid)) work.arrivedMs ??= this.world.nowMs;
  }

  async hasArrived({ kind, uuid }: Work) {
    const entry = await this.service.db.get(uuid);
    return (kind === "photo" ? entry?.attributes.image : entry) !== undefined;
  }

  async reassign(job: Uuid, assignee: string) {
    await this.observeAssignment(job, assignee);
    await this.service.db.transact((transaction) => this.service.assign(transaction, job, assignee));
  }

  async leave() {
    const { db } = this.service;
    const { entries } = await db.kinds.job.query({ where: { assignee: "cy" } });
    for (const { uuid } of entries) await this.reassign(uuid, "ann");
    this.hasLeaver = true;
  }

  async observeAssignment(job: Uuid, assignee: string) {
    const former = (await this.service.db.kinds.job.get(job))?.attributes.assignee;
    if (former) this.deadlines.set(former + job, this.world.nowMs + this.service.LATE_WORK_MS);
    this.deadlines.delete(assignee + job);
  }

  async reload(user: string) {
    await this.phones.get(user)?.close();
    this.phones.set(user, await this.service.openPhone(user));
  }

  /** Advances the clock. The operator never lets the newest backup become older than four days. */
  async pass(ms: number) {
    this.world.nowMs += ms;
    if (this.world.nowMs - this.backup.madeMs > 4 * DAY_MS) await this.backUp();
  }

  async backUp() {
    const chunks: Uint8Array[] = [];
    for await (const chunk of this.service.db.backup()) chunks.push(chunk.slice());
    this.backup = { chunks, madeMs: this.world.nowMs, hasLeaver: this.hasLeaver };
  }

  async restore() {
    await this.service.db.restore({ backup: ReadableStream.from(this.backup.chunks), discardLocalChanges: true });
    this.hasLeaver = this.backup.hasLeaver;
    this.wasRestored = true;
  }

  /** Lets every phone deliver its work, even if a resend has to wait for other phones first. */
  async settle() {
    for (let round = 0; round < 5; round += 1) {
      for (const user of this.phones.keys()) await this.sync(user, 0);
      this.world.nowMs += 360_000;
    }
    for (const phone of this.phones.values()) {
      await phone.sync();
      expect(phone.status().unsent).toBe(0);
    }
  }
}

const expectAllWork = async (history: History, user: string) => {
  const { kinds } = history.service.db;
  const phone = history.phone(user);
  const rejected = phone.status().rejected.flatMap(({ writes }) => writes);
  const hasGap = history.service.db.status().losses?.some(({ gaps }) => gaps?.some((gap) => gap.user === user));
  let valves = 0;
  for (const work of history.ledger.filter((one) => one.user === user)) {
    const { kind, uuid } = work;
    const label = JSON.stringify(work);
    const image = kind === "photo" ? (await kinds.photo.get(uuid))?.attributes.image : undefined;
    const hasArrived = await history.hasArrived(work);
    if (!hasArrived && work.hasExpired && hasGap) continue;
    const rejection = rejected.find((write) => write.uuid === uuid && (kind === "note" || write.changes.image));
    if (!hasArrived) expect(rejection, `${label} is lost`).toBeDefined();
    if (!history.wasRestored && !work.isLate) expect(rejection, `${label} was in time`).toBeUndefined();
    if (hasArrived) valves -= work.valves;
    if (kind === "note") continue;
    const kept = image ? undefined : await phone.getRejectedFile(rejection?.changes.image as never);
    expect(image ? new TextDecoder().decode(image.bytes) : await kept?.text(), `the file of ${label}`).toBe(uuid);
  }
  expect((await kinds.van.first({ where: { driver: user } }))?.attributes.valves).toBe(valves);
};

/** Checks that a technician's phone holds exactly the technician's jobs, and that the dispatcher's holds all. */
const expectOwnEntries = async (history: History, user: string) => {
  const { kinds } = history.service.db;
  const jobs = (await kinds.job.query(user === "dora" ? {} : { where: { assignee: user } })).entries;
  const where = { job: { in: jobs.map(({ uuid }) => uuid) } };
  const phone = history.phone(user).kinds;
  const uuidsOf = ({ entries }: { entries: readonly { uuid: Uuid }[] }) => new Set(entries.map(({ uuid }) => uuid));
  expect(uuidsOf(await phone.job.query())).toEqual(new Set(where.job.in));
  expect(uuidsOf(await phone.customer.query())).toEqual(new Set(jobs.map(({ attributes }) => attributes.customer)));
  expect(uuidsOf(await phone.note.query())).toEqual(uuidsOf(await kinds.note.query({ where })));
  expect(uuidsOf(await phone.photo.query())).toEqual(uuidsOf(await kinds.photo.query({ where })));
};

const expectErasure = async (history: History, user: string) => {
  const phone = history.phone(user);
  expect([await phone.kinds.job.count(), await phone.kinds.customer.count()]).toEqual([0, 0]);
  for (const { id } of phone.status().rejected) await phone.discard(id);
  await phone.close({ erase: true });
  for (const name of history.storeNames) {
    const store = await history.storages.get(user)?.open(name);
    const rows = new Map(await store?.read());
    expect(JSON.parse(rows.get("index") ?? "{}").files ?? []).toEqual([]);
    // Besides the empty index of the files, only the rows that tell other tabs about the erasure remain, and the
    // token of the last write.
    for (const key of ["index", "head", "revision", "written"]) rows.delete(key);
    expect([...rows], name).toEqual([]);
  }
};

test.for(SEEDS)("no work is lost (npm run campaign reassignments -- --seed %i)", async (seed) => {
  const history = new History(seed);
  await history.start();
  for (let step = 0; step < STEPS; step += 1) await history.step();
  await history.settle();
  await history.pass(history.service.LATE_WORK_MS);
  await history.settle();

  for (const user of TECHNICIANS) await expectAllWork(history, user);
  for (const user of history.phones.keys()) await expectOwnEntries(history, user);
  if (history.hasLeaver) await expectErasure(history, "cy");
  if (!history.wasRestored) expect(history.world.logged).toEqual([]);
});
