import { ok } from "node:assert";
import type { ChangeId, Uuid } from "@concordat/crdt";
import type { Lookup } from "@concordat/replica";
import { expect } from "vitest";
import type { Random } from "../fuzz/random.js";
import { CORRUPT, type EmbeddedNode, move } from "./embedded-nodes.js";

const AREAS = ["all", "shared", "s1", "s2"];

interface Write {
  /** `created`, `deleted`, `untagged`, `moved`, or the name of a sale. */
  readonly what: string;
  readonly changeId: ChangeId;
  /** Whether, right after some damage, no node could read the write. */
  isLost?: boolean;
}

interface Account {
  readonly uuid: Uuid;
  readonly name: string;
  readonly area: string;
  readonly writes: Write[];
}

const has = ({ writes }: Account, what: string): boolean => writes.some((write) => write.what === what);

/**
 * Makes random writes, and checks the nodes against them. Each sale increments a counter and adds its name to a set, so
 * the counter must equal the size of that set.
 */
export class SalesLedger {
  readonly #accounts: Account[] = [];
  #sales = 0;

  constructor(
    private readonly random: Random,
    private readonly trace: string[],
  ) {}

  /** Picks an entry. A few entries are favoured, so that writes and damage often meet. */
  pick(): Account {
    const all = this.#accounts;
    return this.random.pick(this.random.oneIn(3) ? all : [...all.slice(0, 5), ...all.slice(-3)]);
  }

  async create({ db, name: author, site }: EmbeddedNode): Promise<void> {
    const [area, name] = [this.random.pick(site?.writes ?? AREAS), `entry-${this.#accounts.length}.`];
    const attributes = { area, name, pad: "x".repeat(120), price: 1, sold: 0, tags: ["old"] };
    // The creation fails if the damage has also destroyed the index of the unique names.
    const done = await db.transact((transaction) => transaction.create(attributes)).catch(expectCorrupt);
    if (done?.changeId === undefined) return;
    this.#accounts.push({ uuid: done.result, name, area, writes: [{ what: "created", changeId: done.changeId }] });
    this.trace.push(`${author} creates ${name} ${done.result} in ${area}`);
  }

  async write(node: EmbeddedNode, mayMove: boolean): Promise<void> {
    const { db, site } = node;
    const { name, uuid, writes } = this.pick();
    const found = await read(node, uuid);
    if (found === undefined) return expect(db.modify(uuid, { price: 0 })).rejects.toMatchObject(CORRUPT);
    if (found.kind !== "live" || site?.writes?.includes(found.entry.attributes.area as string) === false) return;
    this.#sales += 1;
    const what =
      ["deleted", "untagged", mayMove && !site ? "moved" : undefined][this.random.below(10)] ?? `sale ${this.#sales}`;
    if (what === "untagged" && shows(found, what)) return;
    const { changeId } = await db.transact((transaction) => {
      if (what === "deleted") return transaction.delete(uuid);
      if (what === "untagged") return transaction.modify(uuid, { tags: { remove: ["old"] } });
      if (what === "moved") return move(transaction, uuid, this.random.pick(AREAS));
      return transaction.modify(uuid, { sold: { increment: 1 }, sales: { add: [what] }, price: this.#sales });
    });
    if (changeId) writes.push({ what, changeId });
    this.trace.push(`${node.name} writes ${name} ${what}`);
  }

  /** Checks that every entry either fails to be read, or is whole and has each write that the version vector covers. */
  async check(node: EmbeddedNode): Promise<void> {
    const isCovered = coverOf(node);
    for (const account of this.#accounts) {
      const found = await read(node, account.uuid);
      if (found === undefined) continue;
      const subject = `${account.name} on ${node.name}`;
      if (found.kind === "live") {
        const { area, name, pad, sales = [], sold } = found.entry.attributes;
        ok(area && name && pad, `${subject} is a fragment`);
        ok(sold === (sales as string[]).length, `${subject} has a wrong counter`);
      } else if (has(account, "deleted")) continue;
      if (!isExpectedOn(node, account)) continue;
      for (const write of account.writes.filter(isCovered))
        ok(shows(found, write.what), `${subject} lacks "${write.what}", which the version vector covers`);
    }
  }

  /** Marks the writes that no node can read any more. Call it after each damage. */
  async observeDamage(nodes: readonly EmbeddedNode[]): Promise<void> {
    const readable = new Set<Write>();
    for (const node of nodes) {
      const isCovered = coverOf(node);
      for (const account of this.#accounts) {
        const found = await read(node, account.uuid);
        const isGone = (write: Write) =>
          isExpectedOn(node, account) && (found?.kind === "tombstone" || isCovered(write));
        for (const write of account.writes)
          if (found && shows(found, write.what) && (write.what !== "deleted" || isGone(write))) readable.add(write);
      }
    }
    for (const { writes } of this.#accounts) for (const write of writes) write.isLost ||= !readable.has(write);
  }

  /** Checks that a converged full node lacks only the writes whose last copy was destroyed, and returns their number. */
  async countLost(node: EmbeddedNode): Promise<number> {
    let count = 0;
    for (const account of this.#accounts) {
      const found = await node.db.lookup(account.uuid);
      if (found.kind !== "live" && has(account, "deleted")) continue;
      for (const { isLost, what } of account.writes.filter((write) => !shows(found, write.what))) {
        ok(isLost, `${account.name} has lost "${what}", although a copy had survived`);
        count += 1;
      }
    }
    return count;
  }
}

const expectCorrupt = (error: unknown): undefined => {
  if (Object(error).code !== CORRUPT.code) throw error;
};

/** Returns `undefined` for an entry in a hole. */
const read = ({ db }: EmbeddedNode, uuid: Uuid): Promise<Lookup | undefined> => db.lookup(uuid).catch(expectCorrupt);

const coverOf = ({ db }: EmbeddedNode): ((write: Write) => boolean) => {
  const ruv = db.ruv();
  return ({ changeId }) => changeId.ts <= (ruv.get(changeId.server)?.seen ?? 0);
};

const isExpectedOn = ({ site }: EmbeddedNode, account: Account): boolean =>
  site === undefined || (site.reads.includes(account.area) && !has(account, "moved"));

const shows = (found: Lookup, what: string): boolean => {
  if (found.kind !== "live") return what === "deleted" || what === "moved";
  const { sales = [], tags = [] } = found.entry.attributes as Record<string, string[]>;
  return what === "untagged" ? tags.length === 0 : what === "created" || what === "moved" || sales.includes(what);
};
