// Three nodes delete, restore and edit the same entries, and meet at random. An oracle keeps every operation with its
// causal past, and shares no code with the merge. An entry is deleted if one of its deletions is in the past of no
// restore. Increments add up, and the later write to a set element wins.

import type { Uuid } from "@concordat/crdt";
import { expect, it } from "vitest";
import { seededRandom } from "../../../../scripts/testing/seeded-random.js";
import { undelete } from "../conflict/undelete.js";
import type { Attributes, Conflict } from "../index.js";
import { DAY_MS, historyNodes } from "../testing/history-nodes.js";
import { heal, type TestNode } from "../testing/test-topology.js";

const FIRST_SEED = Number(process.env.CONCORDAT_RESTORES_FIRST ?? 1);
const SEEDS = Number(process.env.CONCORDAT_RESTORES_COUNT ?? 3);

/** The entries of one seed share a schedule of meetings, and each has its own history. */
const ENTRIES_PER_SEED = 20;
const STEPS = 14;
const TAGS = ["x", "y"];

type Write =
  | { readonly type: "delete" | "restore" }
  | { readonly type: "price" | "increment"; readonly amount: number }
  | { readonly type: "add" | "remove"; readonly tag: string };

type Operation = Write & { readonly node: string; readonly past: ReadonlySet<Operation> };

/** Returns a random integer from 0 to `below - 1`. */
type Draw = (below: number) => number;

/** The operations on each entry, and the operations that each node has received. */
class Ledger {
  readonly operationsByUuid = new Map<Uuid, Operation[]>();
  readonly #pasts = new Map<TestNode, ReadonlySet<Operation>>();

  record(node: TestNode, uuid: Uuid, write: Write): void {
    const past = this.#pastOf(node);
    const operation = { ...write, node: node.name, past };
    this.operationsByUuid.getOrInsert(uuid, []).push(operation);
    this.#pasts.set(node, new Set(past).add(operation));
  }

  async meet(nodes: readonly TestNode[]): Promise<void> {
    await heal(nodes);
    const past = new Set(nodes.flatMap((node) => [...this.#pastOf(node)]));
    for (const node of nodes) this.#pasts.set(node, past);
  }

  #pastOf(node: TestNode): ReadonlySet<Operation> {
    return this.#pasts.get(node) ?? new Set();
  }
}

/** Restores the entry if it is deleted, and otherwise makes a random write. */
const writeOnce = async ({ replica }: TestNode, uuid: Uuid, step: number, draw: Draw): Promise<Write | undefined> => {
  const { kind } = await replica.lookup(uuid);
  if (kind === "absent") return undefined;
  if (kind === "tombstone") {
    // An emptied tombstone has nothing to restore.
    const restoring = replica.transact((tx) => undelete(tx, uuid));
    return restoring.then(
      () => ({ type: "restore" }),
      (error: unknown) => void expect(error).toMatchObject({ code: "entry_not_found" }),
    );
  }
  const [type, tag] = [(["delete", "price", "increment", "tag"] as const)[draw(4)], TAGS[draw(2)] as string];
  if (type === "delete") return replica.delete(uuid).then(() => ({ type }));
  if (type === "price") return replica.modify(uuid, { price: step }).then(() => ({ type, amount: step }));
  if (type === "increment")
    return replica.modify(uuid, { hits: { increment: 2 ** step } }).then(() => ({ type, amount: 2 ** step }));
  const verb = draw(2) === 0 ? "add" : "remove";
  return replica.modify(uuid, { tags: { [verb]: [tag] } }).then(() => ({ type: verb, tag }));
};

/** Returns what is wrong with an entry's final state, if anything. */
const judge = (
  operations: readonly Operation[],
  entry: Attributes | undefined,
  conflicts: readonly Conflict[],
  { hasOutages, wasPurged }: Record<"hasOutages" | "wasPurged", boolean>,
): string | undefined => {
  const ofType = <T extends Write["type"]>(type: T) =>
    operations.filter((one): one is Operation & { readonly type: T; readonly amount: number } => one.type === type);
  const isSeenBy = (type: Write["type"], one: Operation): boolean => ofType(type).some(({ past }) => past.has(one));
  const isListed = (kind: Conflict["kind"]): boolean => conflicts.some((one) => one.kind === kind);
  const isDeleted = ofType("delete").some((deletion) => !isSeenBy("restore", deletion));
  if (entry === undefined) {
    // After an outage beyond the purge, nobody can tell whether a restore has missed a deletion.
    if (!isDeleted && !(hasOutages && isListed("deletion"))) return "a restore is lost";
    const hasLoser = [...ofType("increment"), ...ofType("restore")].some((one) => !isSeenBy("delete", one));
    return hasLoser && !isListed("deletion") ? "a write has lost to a deletion, but is not listed" : undefined;
  }
  if (isDeleted) return "a deletion is lost";
  // A purge erases the writes that the deletion had seen, and the entry can then return from a node's older state.
  const isErased = (one: Operation & { readonly amount: number }): boolean =>
    wasPurged && isSeenBy("delete", one) && (Number(entry.hits) & one.amount) === 0;
  const count = ofType("increment").reduce((sum, one) => sum + (isErased(one) ? 0 : one.amount), 0);
  if ((entry.hits ?? 0) !== count) return "the count is wrong";
  if (wasPurged || isListed("overwrite")) return undefined;
  if (!ofType("price").some((one) => one.amount === entry.price && !isSeenBy("price", one)))
    return "the price is wrong";
  const tags = TAGS.filter((tag) => operations.findLast((one) => "tag" in one && one.tag === tag)?.type === "add");
  return tags.join() === String(entry.tags ?? []) ? undefined : "the tags are wrong";
};

const runHistories = async (seed: number, hasOutages: boolean): Promise<string[]> => {
  const random = seededRandom(Math.imul(seed, 0x9e3779b9));
  const draw: Draw = (below) => Math.floor(random.fraction() * below);
  const [nodes, ledger] = [await historyNodes(3, { history: false }), new Ledger()];
  const [first] = nodes;
  const purged = new Set<Uuid>();
  const elapse = (ms: number): void => {
    for (const { clock } of nodes) clock.advance(ms);
  };
  const purge = async (some: readonly TestNode[]): Promise<void> => {
    for (const { replica } of some) {
      await replica.purge();
      for (const uuid of ledger.operationsByUuid.keys())
        if ((await replica.lookup(uuid)).kind === "absent") purged.add(uuid);
    }
  };
  for (let at = 0; at < ENTRIES_PER_SEED; at += 1)
    ledger.record(first, await first.replica.create({ price: 0, hits: 0 }), { type: "price", amount: 0 });
  await ledger.meet(nodes);

  for (let step = 1; step <= STEPS; step += 1) {
    elapse(1_000);
    if (draw(3) > 0) {
      for (const uuid of ledger.operationsByUuid.keys()) {
        const node = nodes[draw(3)] as TestNode;
        const write = await writeOnce(node, uuid, step, draw);
        if (write) ledger.record(node, uuid, write);
      }
      continue;
    }
    const pair = nodes.toSpliced(draw(3), 1);
    await ledger.meet(pair);
    if (!hasOutages || draw(2) === 0) continue;
    elapse(15 * DAY_MS);
    await purge(nodes);
    await ledger.meet(pair);
    await purge(pair);
  }

  await ledger.meet(nodes);
  const problems: string[] = [];
  for (const [uuid, operations] of ledger.operationsByUuid) {
    const entries = await Promise.all(nodes.map(async ({ replica }) => (await replica.get(uuid))?.attributes));
    expect(entries, uuid).toEqual(nodes.map(() => entries[0]));
    const pages = await Promise.all(nodes.map(({ replica }) => replica.conflicts({ uuid })));
    const problem = judge(
      operations,
      entries[0],
      pages.flatMap(({ conflicts }) => conflicts),
      { hasOutages, wasPurged: purged.has(uuid) },
    );
    if (problem) problems.push(`${problem}: ${operations.map(({ node, type }) => `${node} ${type}`).join(", ")}`);
  }
  return problems;
};

const seeds = Array.from({ length: SEEDS }, (_, at) => FIRST_SEED + at);

it.each(seeds)("restores undo exactly the deletions that they have seen (seed %i)", async (seed) => {
  expect(await runHistories(seed, false)).toEqual([]);
});

it.each(seeds)("no deletion is lost in outages that outlast the purge (seed %i)", async (seed) => {
  expect(await runHistories(seed, true)).toEqual([]);
});
