import { setImmediate } from "node:timers/promises";
import type { Client, ClientStorage, ClientTransaction, RejectedTransaction, Uuid } from "@concordat/client";
import { outcomeOf } from "@concordat/replica/internal";
import { expect } from "vitest";
import { KINDS, LATER_KINDS } from "./board-kinds.js";
import { BOOKS, type Edit, type Step, TEAMS } from "./history-steps.js";
import { ResentSets } from "./resent-sets.js";
import {
  type Board,
  DAY_MS,
  Device,
  type Library,
  type NodeOptions,
  START_MS,
  SyncWorld,
  type TestNode,
} from "./sync-world.js";

/** The participants of a history. */
export interface Setup {
  /** The nodes after the first. With two of them, the tabs are also checked before each request. */
  readonly nodes: readonly NodeOptions[];
  /** The version of the client. The default is the current version. */
  readonly library?: Library;
  /** Whether a device moves from `library` to the current version when it first reloads a tab. */
  readonly upgrades?: boolean;
}

interface Member {
  readonly device: Device;
  readonly tabs: Client<Board>[];
  readonly tally: Uuid;
  /**
   * What each transaction adds to the tally. Of two totals with the same step the greater wins, so the sign matters.
   */
  readonly sign: number;
  /** The markers that were made since the device last changed nodes. */
  readonly recent: Uuid[];
  /** The UUIDs of the marker entries from all transactions that the device has made. */
  readonly made: Uuid[];
  /** The rejections that the user has seen, by marker. */
  readonly rejected: Map<Uuid, RejectedTransaction>;
  /** The transactions that may have been unsent when the device was replaced by its backup. */
  readonly abandoned: Set<Uuid>;
  wasRestored?: boolean;
  backup?: { readonly storage: ClientStorage; readonly unsent: number };
  /**
   * A documented exception to exactly-once delivery: a restored device can repeat the transactions that were unsent in
   * its backup.
   */
  repeatable: number;
  /**
   * A documented exception to exactly-once delivery: a restored device can reuse transaction numbers on a node that
   * lacks the device's later receipts.
   */
  mayHaveReusedNumbers: boolean;
}

/** Makes one random write. Both schemas declare the attributes that it uses, apart from the title and the code. */
const applyEdit = async ({ kinds }: ClientTransaction<Board>, { edit, pick, team }: Edit, isLater: boolean) => {
  const titled = (title: string) => (isLater ? { name: title } : { title }) as { title: string };
  const { entries } = await kinds.task.query({ where: { area: { in: TEAMS } } });
  const uuid = entries[pick % entries.length]?.uuid;
  if (edit === "none") return;
  if (edit === "create" || uuid === undefined) await kinds.task.create({ area: team, ...titled("new"), votes: 1 });
  else if (edit === "rename") await kinds.task.modify(uuid, titled(`title ${pick}`));
  else if (edit === "code")
    await kinds.task.modify(uuid, (isLater ? { size: pick } : { code: `${pick % 2}` }) as object);
  else if (edit === "note")
    await kinds.task.modify(uuid, { notes: { set: { [team]: pick } }, votes: { increment: 2 } });
  else if (edit === "tag") await kinds.task.modify(uuid, { tags: pick % 2 ? { add: [team] } : { remove: [team] } });
  else if (edit === "comment") await kinds.comment.create({ task: uuid, text: `${pick}` });
  else if (edit === "move") await kinds.task.modify(uuid, { area: team });
  else await kinds.task.delete(uuid);
};

/** A node that is behind holds a transaction back while other clients may resend the writes that it needs. */
const isHeldBack = (error: unknown): boolean => String(error).includes("yet to resend");

const expectOffline = (error: unknown): void => {
  if (!isHeldBack(error)) expect(error).toMatchObject({ code: "offline" });
};

/** Longer than a node holds a transaction back. */
const RESEND_WAIT_MS = 300_001;

/** Runs random steps on nodes and devices, and checks the outcome. */
export class ClientHistory {
  readonly #upgraded = new Set<Device>();
  readonly world = new SyncWorld({ replica: { history: true, chunk: { entriesMax: 1, bytesMax: 1_000_000 } } });
  readonly members: Member[] = [];
  /** The nodes and the tabs that use the newer schema. */
  readonly later = new Set<object>();
  /**
   * The tags that somebody has removed from the tallies. A removed tag could reappear only if a transaction were
   * applied twice.
   */
  readonly undone = new Set<string>();

  /** Entries in two areas, whose votes add up to 0. */
  readonly accounts: Uuid[] = [];
  /** Whether a node has held half a transaction after an interrupted pull. Its clients then show that too. */
  isTorn = false;

  /** The failed checks before requests. The client would mistake a thrown error for a network failure. */
  readonly #tabErrors: unknown[] = [];
  readonly #resentSets = new ResentSets(() => this.isTorn);

  constructor(private readonly setup: Setup) {}

  async start(): Promise<void> {
    const isApart = this.setup.nodes.length > 1;
    const { db } = await this.world.addNode();
    for (let at = 0; isApart && at < 24; at += 1)
      this.accounts.push(await db.kinds.task.create({ area: BOOKS[at % 2] as string, title: "x".repeat(1_000) }));
    for (const area of TEAMS) await db.kinds.task.create({ area, title: area });
    for (const user of ["ann", "ann", "bob"]) {
      this.world.grant(user, [user, ...TEAMS, ...(isApart ? BOOKS : [])]);
      const [tally, device] = [
        await db.kinds.task.create({ area: user, title: "tally" }),
        new Device(this.world, user),
      ];
      const tabs = [await this.#openTab(device), await this.#openTab(device)];
      await tabs[0]?.sync();
      const records = {
        sign: user === "bob" ? -1 : 1,
        recent: [],
        made: [],
        rejected: new Map(),
        abandoned: new Set<Uuid>(),
      };
      this.members.push({ device, tabs, tally, ...records, repeatable: 0, mayHaveReusedNumbers: false });
    }
    for (const options of this.setup.nodes) await this.world.addNode(options);
  }

  async take(step: Step): Promise<void> {
    const { world } = this;
    const member = this.members["device" in step ? step.device : 0] as Member;
    const node = world.nodes["node" in step ? step.node : 0] as TestNode;
    world.nowMs += 1_000;
    switch (step.type) {
      case "write":
        return this.#write(member, member.tabs[step.tab] as Client<Board>, step.edit);
      case "sync": {
        const faults = [...step.faults];
        this.#route(member, [step.node]);
        member.device.faultOf = () => faults.shift();
        await Promise.all(step.tabs.map((at) => member.tabs[at]?.sync().catch(expectOffline)));
        return;
      }
      case "pages":
        this.#route(member, step.nodes, step.requests, { pageBytes: step.pageBytes });
        return member.tabs[step.tab]?.sync().catch(expectOffline);
      case "weak": {
        const tab = member.tabs[0] as Client<Board>;
        for (const uuid of this.accounts) await node.db.kinds.task.modify(uuid, { status: "audited" });
        await this.#write(member, tab, { edit: "none", pick: 0, team: "north" });
        this.#route(member, [step.node]);
        member.device.responseLengthMax = 12_000;
        for (let at = 0; at < 30; at += 1) await this.#syncPatiently(tab).catch(expectOffline);
        return expect([tab.status().unsent, await tab.kinds.task.count({ status: "audited" })]).toEqual([0, 24]);
      }
      case "in turn": {
        const tab = member.tabs[0] as Client<Board>;
        for (let at = 0; at < 105; at += 1) await this.#write(member, tab, { edit: "none", pick: 0, team: "north" });
        this.#route(member, step.nodes, 100);
        await this.#syncPatiently(tab).catch(expectOffline);
        return expect(tab.status().unsent).toBe(0);
      }
      case "hours":
        world.nowMs += (step.hours * DAY_MS) / 24;
        return;
      case "purge":
        await this.#settle();
        world.nowMs += 9 * DAY_MS;
        await world.meet();
        for (const { db } of world.nodes) await outcomeOf(db.purge());
        return;
      case "revert":
        return this.#revert(member.device.user, node);
      case "transfer":
        return void (await node.db.transact(async ({ kinds }) => {
          for (const [at, increment] of [3, -1, -1, -1].entries()) {
            const area = BOOKS[(step.pick >> at) % 2] as string;
            await kinds.task.modify(this.accounts[(step.pick + 5 * at) % 24] as Uuid, { votes: { increment }, area });
          }
        }));
      case "server write":
        return void (await node.db
          .transact((transaction) => applyEdit(transaction, step.edit, this.later.has(node)))
          .catch((error: unknown) => expect(error).toMatchObject({ code: "unique_violation" })));
      case "undo":
        for (const { tally } of this.members) {
          for (const tag of (await node.db.kinds.task.get(tally))?.attributes.tags ?? []) this.undone.add(tag);
          await node.db.kinds.task.modify(tally, { tags: [] });
        }
        return;
      case "pull":
        this.isTorn ||= step.messages < 1_000;
        return world.pull(node, world.nodes[(step.node + 1) % world.nodes.length] as TestNode, step.messages);
      case "deliver":
        return world.deliverDelayed();
      case "rights":
        return world.grant(member.device.user, [member.device.user, ...step.teams]);
      case "restart":
        this.later[step.isLater ? "add" : "delete"](node);
        return node.restart(step.isLater ? LATER_KINDS : KINDS);
      case "reload":
        return this.#reload(member, step.tab, step.isLater);
      case "back up":
        await this.#reload(member, 0, false);
        member.backup = { storage: await member.device.backUp(), unsent: member.tabs[0]?.status().unsent ?? 0 };
        return;
      case "restore":
        return this.#restore(member, step.haveNodesMet);
    }
  }

  /** Sends the device's next requests to `nodes` in turn, and checks its tabs before each request. */
  #route(member: Member, nodes: readonly number[], requestsMax = 300, members = {}): void {
    const { device } = member;
    let requests = 0;
    device.responseLengthMax = Number.POSITIVE_INFINITY;
    device.faultOf = () => (requests > requestsMax ? "lose-request" : undefined);
    device.prepare = async (request) => {
      await this.#checkTabs(member).catch((error: unknown) => this.#tabErrors.push(error));
      const node = this.world.nodes[nodes[requests % nodes.length] as number];
      if (node !== device.node) member.recent.length = 0;
      device.node = node;
      if (node) this.#resentSets.observe(device, request, node);
      requests += 1;
      return "pageBytes" in request ? { ...request, ...members } : request;
    };
  }

  /** Checks that no tab shows half a transaction, counts an increment twice, or hides a write of its own. */
  async #checkTabs(member: Member): Promise<void> {
    // A tab learns of another tab's writes asynchronously.
    await setImmediate();
    for (const tab of this.accounts.length > 0 && !this.isTorn ? member.tabs : []) {
      const [{ rejected }, accounts, markers, tallies] = await Promise.all([
        tab.status(),
        tab.kinds.task.query({ where: { area: { in: BOOKS } } }),
        tab.kinds.project.query({ where: { name: member.tally }, limit: 1_000 }),
        tab.kinds.task.query({ where: { title: "tally" } }),
      ]);
      const balance = accounts.entries.reduce((sum, { attributes }) => sum + attributes.votes, 0);
      expect([accounts.entries.length, balance], "half a transaction").toEqual([24, 0]);
      const votes = tallies.entries.find(({ uuid }) => uuid === member.tally)?.attributes.votes ?? 0;
      expect(member.sign * votes, "counted twice").toBeLessThanOrEqual(markers.entries.length);
      const known = [...markers.entries, ...rejected.flatMap(({ writes }) => writes)].map((one) => one?.uuid);
      expect(
        member.recent.filter((marker) => !known.includes(marker)),
        "flicker",
      ).toEqual([]);
    }
  }

  /** Syncs a tab, and lets the time pass if a transaction is held back. */
  async #syncPatiently(tab: Client<Board>, waits = this.world.nodes.length): Promise<void> {
    await tab.sync().catch((error: unknown) => {
      if (waits === 0 || !isHeldBack(error)) throw error;
      this.world.nowMs += RESEND_WAIT_MS;
      return this.#syncPatiently(tab, waits - 1);
    });
  }

  async #settle(): Promise<void> {
    await this.world.deliverDelayed();
    for (const _round of [1, 2]) {
      await this.world.meet();
      for (const member of this.members) {
        this.#route(member, [0]);
        await Promise.all(member.tabs.map((tab) => this.#syncPatiently(tab)));
      }
    }
  }

  /** Delivers all pending requests and changes, and then checks the tallies and the caches. */
  async finish(): Promise<void> {
    const { world } = this;
    const [a, b] = world.nodes as [TestNode, TestNode];
    await this.#settle();
    if (this.#tabErrors.length > 0) throw this.#tabErrors[0];
    for (const member of this.members) {
      await this.#checkCounts(member, a);
      for (const tab of member.tabs) await this.#checkCache(member, tab, a);
    }
    if (b.options.site)
      expect(await b.db.kinds.task.query()).toMatchObject({
        entries: (await a.db.kinds.task.query()).entries.map(({ attributes }) => ({ attributes })),
      });
    else expect(await b.db.digest()).toEqual(await a.db.digest());
    for (const { db } of world.nodes) expect((await db.verify()).problems).toEqual([]);
    // A lagging node reports a gap, which must end once the nodes have met.
    const expected = ["This node may lack"];
    for (const { device, wasRestored } of this.members)
      if (wasRestored) expected.push(`"${device.user}" has used the number`);
    const logged = world.logged.filter((line) => !this.#resentSets.explainsWarning(line));
    expect(logged.filter((line) => !expected.some((words) => String(line).includes(words)))).toEqual([]);
    const losses = world.nodes.flatMap(({ db }) => db.status().losses ?? []);
    const unexplained = losses.filter(
      ({ unorderedWrites }) => !unorderedWrites?.every((write) => this.#resentSets.explainsFinding(write)),
    );
    expect(unexplained).toEqual([]);
  }

  async #write(member: Member, tab: Client<Board>, edit: Edit): Promise<void> {
    const { result } = await tab.transact(async (transaction) => {
      const marker = await transaction.kinds.project.create({ area: member.device.user, name: member.tally });
      await transaction.kinds.task.modify(member.tally, { votes: { increment: member.sign }, tags: { add: [marker] } });
      await applyEdit(transaction, edit, this.later.has(tab));
      return marker;
    });
    member.made.push(result);
    member.recent.push(result);
  }

  /** Reverts everything that a user has written. Later transactions must count from there. */
  async #revert(user: string, node: TestNode): Promise<void> {
    await this.#settle();
    const members = this.members.filter(({ device }) => device.user === user);
    for (const member of members) await this.#checkCounts(member, node);
    await node.db.revert({ by: `user ${user}` });
    await this.world.meet();
    for (const { made, recent, tally } of members) {
      expect((await node.db.getMany(made)).filter(Boolean)).toEqual([]);
      expect((await node.db.kinds.task.get(tally))?.attributes.votes).toBe(0);
      made.length = 0;
      recent.length = 0;
    }
  }

  /**
   * A history must outlast the six days for which a client keeps transactions, but not the nodes' purge after seven
   * days. The clocks of the clients therefore run six times as fast.
   */
  #openTab(device: Device, kinds: Board = KINDS): Promise<Client<Board>> {
    const { setup, world } = this;
    const wallMicros = (): number => (world.nowMs - START_MS) * 6_000 + START_MS * 1_000;
    const clock = { ...world.clock, wallMicros };
    const library = this.#upgraded.has(device) ? undefined : setup.library;
    return device.openTab({ kinds, ports: { clock, random: world.random() } }, library);
  }

  async #reload(member: Member, at: number, isLater: boolean): Promise<void> {
    await member.tabs[at]?.close();
    if (this.setup.upgrades && !this.#upgraded.has(member.device)) {
      this.#upgraded.add(member.device);
      await this.#reload(member, 1 - at, false);
    }
    const tab = await this.#openTab(member.device, (isLater ? LATER_KINDS : KINDS) as Board);
    member.tabs[at] = tab;
    if (isLater) this.later.add(tab);
  }

  async #restore(member: Member, haveNodesMet: boolean): Promise<void> {
    const { backup, device, made } = member;
    if (backup === undefined) return;
    await this.#reload(member, 0, false);
    this.#noteRejections(member);
    // The device is gone, so no client will learn the outcome of its unconfirmed transactions.
    const newestFirst = made.filter((marker) => !member.rejected.has(marker)).reverse();
    for (const marker of newestFirst.slice(0, member.tabs[0]?.status().unsent)) member.abandoned.add(marker);
    if (haveNodesMet) {
      await this.world.deliverDelayed();
      await this.world.meet();
    } else member.mayHaveReusedNumbers = true;
    member.wasRestored = true;
    member.repeatable += backup.unsent;
    device.storage = backup.storage;
    member.backup = { ...backup, storage: await device.backUp() };
    for (const at of [0, 1]) await this.#reload(member, at, false);
  }

  #noteRejections({ rejected, tabs }: Member): void {
    for (const one of tabs.flatMap((tab) => tab.status().rejected))
      for (const { uuid } of one.writes) rejected.set(uuid, one);
  }

  async #checkCounts(member: Member, { db }: TestNode): Promise<void> {
    this.#noteRejections(member);
    const { abandoned, made, rejected, repeatable, mayHaveReusedNumbers } = member;
    const applied = (await db.getMany(made)).flatMap((entry) => entry?.uuid ?? []);
    const lost = made.filter((marker) => !applied.includes(marker) && !rejected.has(marker) && !abandoned.has(marker));
    expect(lost).toEqual([]);

    // A documented exception: one node rejected a transaction that another node had applied. The user must have been
    // warned.
    const arrivedAnyway = applied.filter((marker) => rejected.has(marker));
    if (repeatable === 0)
      expect(arrivedAnyway.filter((marker) => !rejected.get(marker)?.mayHaveBeenApplied)).toEqual([]);
    const { tags = [], votes = 0 } = (await db.kinds.task.get(member.tally))?.attributes ?? {};
    if (mayHaveReusedNumbers) return;
    expect(member.sign * votes).toBeGreaterThanOrEqual(applied.length - arrivedAnyway.length);
    expect(member.sign * votes).toBeLessThanOrEqual(applied.length + repeatable);
    // A node that lacks a transaction's receipt has to apply the transaction again, and cannot know that its effect was
    // undone on another node.
    const { transactions } = await db.history({ entry: member.tally, by: "user", limit: 1_000 });
    for (const tag of repeatable === 0 ? tags.filter((one) => this.undone.has(one)) : []) {
      const adding = transactions.filter(({ entries }) =>
        JSON.stringify(entries.map(({ after }) => after)).includes(tag),
      );
      expect(new Set(adding.map(({ changeId }) => changeId.server)).size).toBeGreaterThan(1);
    }
  }

  async #checkCache({ device }: Member, tab: Client<Board>, node: TestNode): Promise<void> {
    const { reads = [] } = this.world.rights.get(device.user) ?? {};
    const shared = ({ area, votes, tags, notes, task, text, title, name }: Record<string, unknown>) =>
      ({ area, votes, tags, notes, task, text, title: title ?? name }) as const;
    expect(tab.status().unsent).toBe(0);
    for (const kind of ["task", "comment", "project"] as "task"[]) {
      const all = (await node.db.kinds[kind].query()).entries;
      const areas = (await node.db.getMany(all.map(({ uuid }) => uuid))).map((entry) => entry?.attributes.area);
      const expected = all.filter((_, at) => reads.includes(areas[at] as string));
      const found = (await tab.kinds[kind].query()).entries;
      expect(found.map(({ uuid, attributes }) => [uuid, shared(attributes)])).toEqual(
        expected.map(({ uuid, attributes }) => [uuid, shared(attributes)]),
      );
    }
  }
}
