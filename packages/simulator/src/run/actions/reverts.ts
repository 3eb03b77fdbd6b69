import type { Uuid } from "@concordat/crdt";
import {
  type AttributeChanges,
  mergeKindOf,
  type RecordedTransaction,
  type Replica,
  type Transaction,
} from "@concordat/replica";
import type { Product, ProductWrite } from "../../model/product-ledger.js";
import { labelFor } from "../../model/site-ledger.js";
import type { SimulatedNode } from "../../node/simulated-node.js";
import type { ActionOf } from "../../schedule/action.js";
import { SeededRandom } from "../../seeded-random.js";
import { isNothingToDo } from "../../workload.js";
import { entriesOf } from "../members.js";
import type { World } from "../world.js";
import { overrule } from "./sites.js";

/** The actor name under which the history records the faulty job. */
export const JOB = "app job";

/** The context for a person or a job working on one node. */
interface Desk {
  readonly world: World;
  readonly node: SimulatedNode;
  readonly replica: Replica;
  readonly random: SeededRandom;
  readonly turn: number;
}

/** Simulates a clerk who creates or edits a product. */
export const editProduct = (world: World, node: SimulatedNode, { seed }: ActionOf<"edit-product">): boolean =>
  atDesk(world, node, seed, async (desk) => {
    const { random, turn } = desk;
    const products = await writableProducts(desk);
    if (products.length === 0 || (products.length < 4 && random.chance(0.25))) return createProduct(desk);
    const product = random.pick(products);
    const edit = world.products.addEdit(product, turn);
    await write(desk, "clerk", new Map([[product, edit]]), (transaction) =>
      transaction.modify(product.uuid, changesOf(edit)),
    );
  });

const createProduct = async (desk: Desk): Promise<void> => {
  const { world, node, replica, random, turn } = desk;
  const area = world.siteWrites?.drawOwnArea(replica, node.index, random);
  if (world.siteWrites && area === undefined) return;
  const product = world.products.addProduct(turn, random.chance(0.35), area);
  world.history.rewrites.reverted.add(product.uuid);
  const edit = world.products.addEdit(product, turn);
  const attributes = {
    price: edit.price,
    tags: [edit.tag],
    hits: 1,
    ...(area && { area, label: labelFor(area, turn) }),
  };
  await write(desk, "clerk", new Map([[product, edit]]), (transaction) =>
    transaction.create(attributes, { uuid: product.uuid }),
  );
};

/** Simulates a faulty job that corrupts or deletes several products in one transaction. */
export const makeMistake = (world: World, node: SimulatedNode, { seed }: ActionOf<"mistake">): boolean =>
  atDesk(world, node, seed, async (desk) => {
    const { random, turn } = desk;
    const damaged = (await writableProducts(desk)).flatMap((product) => {
      const mistake = random.chance(0.7) ? world.products.addMistake(product, turn) : undefined;
      return mistake ? [{ product, mistake, deletes: product.isDeletable && random.chance(0.5) }] : [];
    });
    const mistakes = new Map(damaged.map(({ product, mistake }) => [product, mistake]));
    await write(desk, "job", mistakes, async (transaction) => {
      for (const { product, mistake, deletes } of damaged) {
        const firstTag = product.edits.slice(0, 1).map(({ tag }) => tag);
        await (deletes
          ? transaction.delete(product.uuid)
          : transaction.modify(product.uuid, changesOf(mistake, firstTag)));
      }
    });
  });

/** Reverts the faulty job's mistakes, an earlier revert of those mistakes, or any workload transaction. */
export const revert = (world: World, node: SimulatedNode, { seed, target }: ActionOf<"revert">): boolean =>
  atDesk(world, node, seed, async ({ replica, random }) => {
    if (target === "mistakes") {
      const outcome = await world.products.track(replica, () => replica.revert({ by: JOB }, { by: "repair" }));
      if (outcome.revert) world.count("reverted");
      return;
    }
    const { transactions } = await replica.history({ limit: 20, entriesMax: 1_000 });
    const actors = target === "repair" ? ["app repair"] : ["app", "app undo"];
    const candidates = transactions.filter(({ by }) => actors.includes(by));
    if (candidates.length === 0) return;
    const chosen = random.pick(candidates);
    const reverting = (by: string) => replica.revert({ transactions: [chosen.id] }, { by });
    if (target === "any") excuseEntries(world, node, chosen);
    const outcome = await (target === "any"
      ? reverting("undo")
      : world.products.track(replica, () => reverting("repair")));
    if (outcome.revert) world.count(chosen.revert ? "revert-reverted" : "workload-reverted");
  });

/** Records what the undo of an import may write as a revert, and returns the entries. */
export const excuseImport = async (world: World, node: SimulatedNode, replica: Replica, id: Uuid): Promise<Uuid[]> => {
  const { transactions } = await replica.history({ by: `import ${id}`, entriesMax: 1_000 });
  for (const transaction of transactions) excuseEntries(world, node, transaction);
  return transactions.flatMap(({ entries }) => entries.map(({ uuid }) => uuid));
};

/** Records what a revert of the transaction may write, because the models cannot predict the resulting values. */
const excuseEntries = (world: World, { schema }: SimulatedNode, { changeId, entries }: RecordedTransaction): void => {
  const { changes, rewrites } = world.history;
  // `merges` omits a write that repeated the visible value. Its revert still brings back a concurrent value that it
  // beat.
  const change = changes.find(({ server, ts }) => server === changeId.server && ts === changeId.ts);
  for (const operation of change?.operations ?? [])
    if (
      operation.kind === "attribute" &&
      entries.some(({ action, uuid }) => action === "changed" && uuid === operation.creation.uuid)
    )
      rewrites.addAttribute(operation.creation.uuid, operation.attribute);
  for (const { action, merges, uuid } of entries) {
    rewrites.reverted.add(uuid);
    if (action === "changed") for (const attribute of Object.keys(merges)) rewrites.addAttribute(uuid, attribute);
    else rewrites.entries.add(uuid);
    for (const attribute of Object.keys(merges))
      if (mergeKindOf(schema, attribute) === "counter") rewrites.revertedCounters.add(`${uuid} ${attribute}`);
    overrule(world, uuid);
  }
};

const changesOf = ({ tag, price, amount }: ProductWrite, remove: readonly string[] = []): AttributeChanges => ({
  price,
  tags: { add: [tag], remove },
  hits: { increment: amount },
});

const writableProducts = async ({ world, replica }: Desk): Promise<Product[]> => {
  const writes = replica.status().site?.writes;
  const entries = await entriesOf(replica);
  return entries.flatMap(({ uuid, attributes }) =>
    (writes?.includes(attributes.area as string) ?? true) ? (world.products.product(uuid) ?? []) : [],
  );
};

const write = async (
  { world, replica }: Desk,
  by: "clerk" | "job",
  writes: ReadonlyMap<Product, ProductWrite>,
  work: (transaction: Transaction) => Promise<Uuid> | Promise<void>,
): Promise<void> => {
  const noting = async (transaction: Transaction): Promise<void> => {
    for (const one of writes.values()) one.changeId = transaction.changeId;
    await work(transaction);
  };
  const writing = () => replica.transact(noting, { by });
  const { changeId, transactionId } = await world.products.track(replica, writing, [...writes.keys()]);
  if (changeId !== undefined && transactionId === undefined)
    world.violate("history", `A write of the ${by} was acknowledged without a record, although history is on.`);
  for (const one of writes.values()) one.transactionId = transactionId;
};

const atDesk = (world: World, node: SimulatedNode, seed: number, work: (desk: Desk) => Promise<void>): boolean => {
  const { replica, process, index } = node;
  if (replica === undefined || process === undefined || index === world.plan.pullOnly) return false;
  if (!world.plan.history || !world.hasOwnWorkload || replica.domainUuid !== world.domain) return false;
  // A site starts as a full node, and stays one until it has received its initial copy of the data.
  if (world.isSite(index) && replica.status().site === undefined) return false;
  world.turns += 1;
  process.writes += 1;
  const done = work({ world, node, replica, random: SeededRandom.of(seed), turn: world.turns }).finally(() => {
    process.writes -= 1;
  });
  world.watch(`a write or a revert at node ${index}`, done, isNothingToDo);
  return true;
};
