// Three devices with two tabs each write to two nodes, while requests and responses are lost, nodes fall behind and
// restart with another schema, rights change, and devices are restored from backups. Besides its random writes, each
// transaction creates a marker entry, and adds one to its device's tally, so that the final check can tell how many
// times the transaction was applied.
import type { Client, ClientStorage, ClientTransaction, RejectedTransaction, Uuid } from "@concordat/client";
import fc from "fast-check";
import { expect, test } from "vitest";
import { KINDS, LATER_KINDS } from "../testing/board-kinds.js";
import { type Board, Device, SyncWorld, type TestNode } from "../testing/sync-world.js";

const TEAMS = ["north", "south"] as const;
const EDITS = ["none", "create", "rename", "code", "note", "tag", "comment", "move", "delete"] as const;

const [device, tab, node] = [fc.nat(2), fc.nat(1), fc.nat(1)];
const edit = fc.record({ edit: fc.constantFrom(...EDITS), pick: fc.nat(20), team: fc.constantFrom(...TEAMS) });
const faults = fc.array(fc.constantFrom(undefined, "lose-request", "lose-response", "delay"), { maxLength: 3 });
const step = <const T extends string, R extends object>(
  weight: number,
  type: T,
  fields: { [K in keyof R]: fc.Arbitrary<R[K]> },
) => ({
  weight,
  arbitrary: fc.record<R>(fields).map((values) => ({ type, ...values })),
});
const steps = fc.array(
  fc.oneof(
    step(12, "write", { device, tab, edit }),
    step(12, "sync", { device, tabs: fc.constantFrom([0], [1], [0, 1]), node, faults }),
    step(3, "server write", { node, edit }),
    step(2, "undo", { node }),
    step(3, "pull", { node, messages: fc.constantFrom(4, 6, 20, 1_000, 1_000) }),
    step(1, "deliver", {}),
    step(1, "rights", { device, teams: fc.subarray([...TEAMS]) }),
    step(1, "restart", { node, isLater: fc.boolean() }),
    step(1, "reload", { device, tab, isLater: fc.boolean() }),
    step(1, "back up", { device }),
    step(1, "restore", { device, haveNodesMet: fc.boolean() }),
  ),
  { minLength: 30, maxLength: 70 },
);

type Step = (typeof steps extends fc.Arbitrary<infer T> ? T : never)[number];
type Edit = (Step & { type: "write" })["edit"];

interface Member {
  readonly device: Device;
  readonly tabs: Client<Board>[];
  readonly tally: Uuid;
  /** The UUIDs of the marker entries from all transactions that the device has made. */
  readonly made: Uuid[];
  /** The rejections that the user has seen, by marker. */
  readonly rejected: Map<Uuid, RejectedTransaction>;
  /** The transactions that may have been unsent when the device was replaced by its backup. */
  readonly abandoned: Set<Uuid>;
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

class History {
  readonly world = new SyncWorld({ replica: { history: true, chunk: { entriesMax: 1, bytesMax: 1_000_000 } } });
  readonly members: Member[] = [];
  /** The nodes and the tabs that use the newer schema. */
  readonly later = new Set<object>();
  /**
   * The tags that somebody has removed from the tallies. A removed tag could reappear only if a transaction were
   * applied twice.
   */
  readonly undone = new Set<string>();

  async start(): Promise<void> {
    const { db } = await this.world.addNode();
    for (const area of TEAMS) await db.kinds.task.create({ area, title: area });
    for (const user of ["ann", "ann", "bob"]) {
      this.world.grant(user, [user, ...TEAMS]);
      const [tally, device] = [
        await db.kinds.task.create({ area: user, title: "tally" }),
        new Device(this.world, user),
      ];
      const tabs = [await device.openTab(), await device.openTab()];
      await tabs[0]?.sync();
      const records = { made: [], rejected: new Map(), abandoned: new Set<Uuid>() };
      this.members.push({ device, tabs, tally, ...records, repeatable: 0, mayHaveReusedNumbers: false });
    }
    await this.world.addNode();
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
        Object.assign(member.device, { node, faultOf: () => faults.shift() });
        const expectOffline = (error: unknown) => expect(error).toMatchObject({ code: "offline" });
        await Promise.all(step.tabs.map((at) => member.tabs[at]?.sync().catch(expectOffline)));
        return;
      }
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
        return world.pull(node, world.nodes[1 - step.node] as TestNode, step.messages);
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

  /** Delivers all pending requests and changes, and then checks the tallies and the caches. */
  async finish(): Promise<void> {
    const { world } = this;
    const [a, b] = world.nodes as [TestNode, TestNode];
    await world.deliverDelayed();
    for (const _round of [1, 2]) {
      await world.meet();
      for (const { device, tabs } of this.members) {
        Object.assign(device, { node: a, faultOf: () => undefined });
        await Promise.all(tabs.map((tab) => tab.sync()));
      }
    }
    for (const member of this.members) {
      await this.#checkCounts(member, a);
      for (const tab of member.tabs) await this.#checkCache(member, tab, a);
    }
    expect(await b.db.digest()).toEqual(await a.db.digest());
    for (const { db } of world.nodes) expect((await db.verify()).problems).toEqual([]);
    expect(world.logged).toEqual([]);
  }

  async #write(member: Member, tab: Client<Board>, edit: Edit): Promise<void> {
    const { result } = await tab.transact(async (transaction) => {
      const marker = await transaction.kinds.project.create({ area: member.device.user });
      await transaction.kinds.task.modify(member.tally, { votes: { increment: 1 }, tags: { add: [marker] } });
      await applyEdit(transaction, edit, this.later.has(tab));
      return marker;
    });
    member.made.push(result);
  }

  async #reload(member: Member, at: number, isLater: boolean): Promise<void> {
    await member.tabs[at]?.close();
    const tab = await member.device.openTab({ kinds: (isLater ? LATER_KINDS : KINDS) as Board });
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
    member.repeatable += backup.unsent;
    device.storage = backup.storage;
    member.backup = { ...backup, storage: await device.backUp() };
    for (const at of [0, 1]) await this.#reload(member, at, false);
  }

  #noteRejections({ rejected, tabs }: Member): void {
    for (const one of tabs.flatMap((tab) => tab.status().rejected)) rejected.set(one.writes[0]?.uuid as Uuid, one);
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
    expect(votes).toBeGreaterThanOrEqual(applied.length - arrivedAnyway.length);
    expect(votes).toBeLessThanOrEqual(applied.length + repeatable);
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

test("every accepted transaction is applied exactly once, and each client ends with exactly the data it may read", async () => {
  const property = fc.asyncProperty(steps, async (all) => {
    const history = new History();
    try {
      await history.start();
      for (const one of all) await history.take(one);
      await history.finish();
    } finally {
      await history.world.close();
    }
  });
  await fc.assert(property, { numRuns: Math.ceil((fc.readConfigureGlobal().numRuns ?? 100) / 8) });
});
