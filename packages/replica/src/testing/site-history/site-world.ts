import { parseUuid, type Uuid } from "@concordat/crdt";
import type { Storage } from "@concordat/storage";
import { outcomeOf } from "../../api/failed-outcome.js";
import { type Conflict, defineKinds, ReplicaError, type SiteOptions } from "../../index.js";
import { backupOf, inPieces } from "../backups.js";
import { goBack, photographDiskAlone, reboot } from "../disks.js";
import { kindsAt } from "../kinds.js";
import { manualClock } from "../manual-clock.js";
import { admit, follow, shownAt } from "../sites.js";
import { closeAll, pullOnce, refreshFrom, type TestNode, testNode } from "../test-topology.js";
import { WriteLedger } from "./write-ledger.js";

export const FULL_NODES = ["h1", "h2"] as const;
export const SITES = ["s1", "s2", "s3"] as const;
export const NODES = [...FULL_NODES, ...SITES] as const;

/** The UUID that several nodes create in different areas. */
export const FIXED_UUID = parseUuid("6f1d2c3b-4a59-4e68-9d7c-0b1a2c3d4e5f") as Uuid;

const DAY_MICROS = 86_400_000_000;

const common = {
  area: { type: "string", fixed: false },
  marks: { merge: "set" },
  count: { merge: "counter" },
} as const;
const kinds = defineKinds({
  item: { ...common, parent: { reference: "item", belongs: true } },
  stock: { ...common, sku: { type: "string", uniqueWith: ["area"] } },
});

/** The errors that a site or a stale reader is expected to get in normal operation. */
const EXPECTED_ERRORS = ["area_not_writable", "entry_deleted", "entry_not_found"];

/** Performs one step at a node. Its arguments are the remaining words of the step. */
type Action = (node: TestNode, first: string, second: string) => Promise<unknown>;

/**
 * A test cluster of two full nodes and three sites, which runs a sequence of steps and logs every write.
 *
 * A step is a string such as `move h1 0 s2`: an action, a node, and up to two arguments. A number selects one of the
 * items that the node may write, in order of creation, and -1 selects the newest. In a pull, the number specifies how
 * many frames are delivered before the connection breaks, and 0 means that it never breaks.
 */
export class SiteWorld {
  readonly ledger = new WriteLedger();
  /** The entries that a site has passed to `onDiscard`. This list must stay empty. */
  readonly discardedAtSites: Uuid[] = [];
  readonly #clock = manualClock();
  readonly #nodes = new Map<string, TestNode>();
  readonly #rights = new Map<string, SiteOptions>();
  /** Maps each site to the full node that it follows. */
  readonly #followed = new Map([
    ["s1", "h1"],
    ["s2", "h1"],
    ["s3", "h2"],
  ]);
  readonly #backups = new Map<string, Uint8Array>();
  readonly #snapshots = new Map<string, Storage>();
  readonly #items: Uuid[] = [];

  /** @param gives the areas to which all sites may move entries. */
  private constructor(private readonly gives: readonly string[] | undefined) {}

  static async open(gives?: readonly string[]): Promise<SiteWorld> {
    const world = new SiteWorld(gives);
    for (const name of SITES) world.#grant(name, name, [name]);
    for (const name of NODES) await world.#openEmpty(name);
    await refreshFrom(world.node("h2"), world.node("h1"));
    await world.syncAll();
    return world;
  }

  node(name: string): TestNode {
    return this.#nodes.get(name) as TestNode;
  }

  rightsOf(site: string): SiteOptions {
    return this.#rights.get(site) as SiteOptions;
  }

  async play(step: string): Promise<void> {
    const [action = "", name = "", first = "", second = ""] = step.trim().split(" ");
    this.#clock.micros += 1_000_000;
    try {
      await (this.#actions[action] as Action)(this.node(name), first, second);
    } catch (error) {
      if (!(error instanceof ReplicaError && EXPECTED_ERRORS.includes(error.code))) throw error;
    }
  }

  /**
   * Makes every node pull from each partner once.
   *
   * @returns whether all nodes were already up to date.
   */
  async syncAll(): Promise<boolean> {
    for (const name of FULL_NODES) this.#admit(this.node(name));
    // After a minute, sites resend the writes that are awaiting an operator's decision.
    this.#clock.micros += 61_000_000;
    const outcomes = [];
    for (const name of FULL_NODES) outcomes.push(await this.#pull(this.node(name), this.#otherThan(name)));
    for (const name of SITES) {
      const [site, hub] = [this.node(name), this.#hubOf(name)];
      outcomes.push(await this.#pull(site, hub), await this.#pull(hub, site));
    }
    return outcomes.every((outcome) => outcome === "up-to-date");
  }

  /**
   * Accepts or rejects all waiting writes on a full node.
   *
   * @returns the number of waiting writes.
   */
  async decide(node: TestNode, isAccepted: boolean): Promise<number> {
    const waiting = (await conflictsAt(node)).filter(({ kind }) => kind === "waiting");
    for (const { id, uuid } of waiting) {
      // Skip a conflict that an earlier decision has already resolved, which happens if two sites sent the same
      // changes.
      if (!(await conflictsAt(node)).some((conflict) => conflict.id === id)) continue;
      await node.replica.resolveConflict(id, { action: isAccepted ? "keep-loser" : "keep-winner" });
      if (!isAccepted) this.ledger.of(uuid).isRejected = true;
    }
    return waiting.length;
  }

  /** Returns the write markers that are visible on a node. For a full node, it includes the markers in conflicts. */
  async marksAt(node: TestNode): Promise<string[]> {
    const text = JSON.stringify([await shownAt(node), isSite(node) ? [] : await conflictsAt(node)]);
    return text.match(/M\d+x/g) ?? [];
  }

  close(): Promise<void> {
    return closeAll([...this.#nodes.values()]);
  }

  readonly #actions: Readonly<Record<string, Action>> = {
    create: (node, area) => this.#create(node, { area: ownAreaOf(node) ?? area }),
    child: (node, parent) => this.#withItem(node, parent, (uuid) => this.#create(node, { parent: uuid })),
    write: (node, item) =>
      this.#withItem(node, item, async (uuid) => {
        const mark = await this.#mark(node, uuid);
        this.ledger.of(uuid).marks.push(mark);
      }),
    move: (node, item, area) => this.#withItem(node, item, (uuid) => this.#move(node, uuid, area)),
    adopt: (node, item, parent) =>
      this.#withItem(node, item, (child) =>
        this.#withItem(node, parent, async (uuid) => {
          await kindsAt<typeof kinds>(node).item.modify(child, { parent: uuid });
          this.ledger.of(child).parents.add(uuid);
        }),
      ),
    delete: (node, item) =>
      this.#withItem(node, item, async (uuid) => {
        const marks = (await node.replica.get(uuid))?.attributes.marks as readonly string[];
        await node.replica.delete(uuid);
        this.ledger.noteDeletion(uuid, marks);
      }),
    save: async (node, given, sku) => {
      const area = ownAreaOf(node) ?? given;
      const uuid = await kindsAt<typeof kinds>(node).stock.save({ area, sku: `K${sku}` });
      this.ledger.noteKeyedWrite(uuid, await this.#mark(node, uuid), area);
    },
    fixed: async (node, given) => {
      const existing = await node.replica.get(FIXED_UUID);
      const area = (existing?.attributes.area as string | undefined) ?? ownAreaOf(node) ?? given;
      if (existing === undefined) await node.replica.create({ kind: "stock", area }, { uuid: FIXED_UUID });
      this.ledger.noteKeyedWrite(FIXED_UUID, await this.#mark(node, FIXED_UUID), area);
    },
    down: (site, frames) => this.#pull(site, this.#hubOf(site.name), frames),
    up: (site, frames) => this.#pull(this.#hubOf(site.name), site, frames),
    pull: (node, frames) => this.#pull(node, this.#otherThan(node.name), frames),
    sync: async ({ name }) => {
      for (const action of ["down", "up", "down"]) await this.play(`${action} ${name} 0`);
    },
    switch: async ({ name }, hub) => {
      this.#followed.set(name, hub);
      for (const action of ["down", "up"]) await this.play(`${action} ${name} 0`);
    },
    accept: (node) => this.decide(node, true),
    reject: (node) => this.decide(node, false),
    // Only one full node is given the new rights at this point.
    rights: async ({ name }, area, hub) => {
      this.#grant(name, area === "none" ? name : area, area === "none" ? [] : [area]);
      this.#admit(this.node(hub));
    },
    purge: async () => {
      for (const days of [0, 15]) {
        this.#clock.micros += days * DAY_MICROS;
        for (const name of ["h1", "h2", "h1"]) await this.#pull(this.node(name), this.#otherThan(name));
      }
      for (const { replica } of this.#nodes.values()) await outcomeOf(replica.purge());
    },
    backup: async (node) => this.#backups.set(node.name, await backupOf(node)),
    restore: async (node) => {
      const backup = this.#backups.get(node.name);
      if (backup === undefined) return;
      await this.#noteLossOf(node);
      await node.replica.restore({ backup: inPieces(backup), discardLocalChanges: true });
    },
    boot: async (node) => {
      await reboot(node);
      this.#admit(node);
    },
    snapshot: async (node) => {
      this.#snapshots.set(node.name, await photographDiskAlone(node));
      this.#admit(node);
    },
    rollback: async (node) => {
      const snapshot = this.#snapshots.get(node.name);
      if (snapshot === undefined) return;
      await this.#noteLossOf(node);
      this.#nodes.set(node.name, await goBack(node, snapshot));
      this.#admit(this.node(node.name));
    },
    lose: async (node) => {
      await this.#noteLossOf(node);
      await node.replica.close();
      await this.#openEmpty(node.name);
      await refreshFrom(this.node(node.name), this.#otherThan(node.name));
      this.#admit(this.node(node.name));
    },
  };

  async #create(node: TestNode, place: { readonly area: string } | { readonly parent: Uuid }): Promise<void> {
    const mark = this.ledger.newMark();
    const uuid = await kindsAt<typeof kinds>(node).item.create({ ...place, marks: [mark], count: 1 });
    const written = this.ledger.of(uuid);
    this.#items.push(uuid);
    written.marks.push(mark);
    written.areas.add((await node.replica.get(uuid))?.attributes.area);
    if ("parent" in place) written.parents.add(place.parent);
  }

  async #mark({ replica }: TestNode, uuid: Uuid): Promise<string> {
    const mark = this.ledger.newMark();
    await replica.modify(uuid, { marks: { add: [mark] }, count: { increment: 1 } });
    return mark;
  }

  /**
   * Moves the item's topmost ancestor, among the entries that the node can see. Does nothing if the ancestors form a
   * cycle.
   */
  async #move(node: TestNode, item: Uuid, area: string): Promise<void> {
    const shown = await shownAt(node);
    const visited = new Set<Uuid>();
    let root = item;
    while (shown[shown[root]?.parent as string]) {
      if (visited.has(root)) return;
      visited.add(root);
      root = shown[root]?.parent as Uuid;
    }
    await node.replica.modify(root, { area });
    this.ledger.of(root).areas.add(area);
  }

  async #withItem(node: TestNode, number: string, use: (uuid: Uuid) => Promise<unknown>): Promise<void> {
    const writable = await shownAt(node, node.replica.status().site?.writes);
    const items = this.#items.filter((uuid) => writable[uuid]);
    const uuid = items.at(Number(number) % items.length);
    if (uuid) await use(uuid);
  }

  async #pull(consumer: TestNode, supplier: TestNode, frames = "0"): Promise<string> {
    const cut = frames === "0" ? {} : { afterFrames: Number(frames) };
    if (isSite(supplier)) {
      const outcome = await pullOnce(consumer, supplier, cut);
      return outcome === "cut" ? outcome : outcome.kind;
    }
    const outcome = await follow(consumer, supplier, cut);
    // The refresh has replaced the consumer's partners, so register them again.
    if (outcome === "refreshed") this.#admit(consumer);
    return outcome;
  }

  /** Before `node` loses its data, marks the writes that exist only on that node as expected losses. */
  async #noteLossOf(node: TestNode): Promise<void> {
    const others = [...this.#nodes.values()].filter((other) => other !== node);
    this.ledger.noteLoss(new Set((await Promise.all(others.map((other) => this.marksAt(other)))).flat()));
  }

  async #openEmpty(name: string): Promise<void> {
    const onDiscard = async (entries: AsyncIterable<{ readonly uuid: Uuid }>): Promise<void> => {
      for await (const { uuid } of entries) if (name.startsWith("s")) this.discardedAtSites.push(uuid);
    };
    // With one entry per chunk, a broken connection can deliver only part of a commit.
    const options = {
      attributes: {},
      kinds,
      chunk: { entriesMax: 1, bytesMax: 100_000 },
      clock: this.#clock,
      onDiscard,
    };
    this.#nodes.set(name, await testNode(name, options));
  }

  #grant(site: string, area: string, writes: readonly string[]): void {
    const before = this.#rights.get(site);
    const was = [...(before?.was ?? []), ...writes];
    this.#rights.set(site, { reads: ["all", area], writes, was, gives: this.gives ?? ["*"] });
    this.ledger.noteReads(site, ["all", area]);
  }

  #admit(node: TestNode): void {
    if (isSite(node)) return;
    const sites = SITES.map((name) => this.node(name));
    admit(node, sites, ({ name }) => this.rightsOf(name));
  }

  #hubOf(site: string): TestNode {
    return this.node(this.#followed.get(site) as string);
  }

  #otherThan(fullNode: string): TestNode {
    return this.node(fullNode === "h1" ? "h2" : "h1");
  }
}

const isSite = ({ name }: TestNode): boolean => name.startsWith("s");

const ownAreaOf = ({ replica }: TestNode): string | undefined => replica.status().site?.writes[0];

const conflictsAt = async ({ replica }: TestNode): Promise<readonly Conflict[]> =>
  (await replica.conflicts()).conflicts;
