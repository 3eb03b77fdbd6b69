import { type Entry, mergeKindOf, REMOVE, type Transaction } from "@concordat/replica";
import { type RecordingTransaction, recordingWriter } from "../../model/recording-replica.js";
import type { KeptBackup, SimulatedNode } from "../../node/simulated-node.js";
import type { ActionOf } from "../../schedule/action.js";
import { SeededRandom } from "../../seeded-random.js";
import { bringBack, isNothingToDo, NEXT_SCHEMA, racedUuid, WORKLOAD_UUIDS } from "../../workload.js";
import { workloadEntriesOf } from "../members.js";
import { joinDomain, restoreBackup } from "../replace-content.js";
import type { World } from "../world.js";
import { watched } from "./nodes.js";

export const backUp = (world: World, node: SimulatedNode): boolean =>
  watched(world, node, "backup", async ({ replica }) => {
    if (replica === undefined) return;
    const parts: Uint8Array[] = [];
    const domain = replica.domainUuid;
    for await (const part of replica.backup()) parts.push(part.slice());
    node.keep({ domain, parts });
  });

export const restoreOld = (
  world: World,
  node: SimulatedNode,
  { age, isAsking }: ActionOf<"restore-backup">,
): boolean => {
  const backups = node.backups.filter(({ domain }) => domain === world.domain);
  if (backups.length === 0 || !world.isInDomain(node) || world.history.hasForks) return false;
  const backup = backups[age % backups.length] as KeptBackup;
  world.history.restamps.copiedNodes.add(node.index);
  return watched(world, node, "restore", async () => {
    await restoreBackup(world, node, backup, isAsking !== true);
    world.count("backup-restored");
  });
};

/**
 * Replaces a node's disk with an empty one. Only one disk is empty at a time, so the last copy of the domain's content
 * is never lost.
 */
export const emptyDisk = (world: World, node: SimulatedNode, { downMs }: ActionOf<"empty-disk">): boolean => {
  const { index, process } = node;
  const isNeeded = index === world.plan.supplyOnly || world.nodes.some((other) => !world.isInDomain(other));
  if (process === undefined || node.domain === undefined || isNeeded || world.history.hasForks) return false;
  world.count("disk-emptied");
  world.say(`the disk of node ${index} is lost, and the node starts with an empty disk`);
  const had = process.replica?.ruv() ?? node.ruv;
  node.end({ unsynced: "lost", isSilent: false, downMs });
  world.observer.lose(node, had, new Map(), undefined);
  node.emptyDisk();
  return true;
};

/**
 * Merges a node that has started a new domain back into the cluster, and keeps the entries written to that node in the
 * meantime.
 */
export const mergeDomains = (
  world: World,
  node: SimulatedNode,
  { from: index }: ActionOf<"merge-domains">,
): boolean => {
  const from = world.node(index);
  const partner = node.partners.get(from.index);
  if (node.replica === undefined || partner === undefined || partner.type === "allow-pull") return false;
  if (world.isInDomain(node) || !world.isInDomain(from) || world.history.hasForks) return false;
  return watched(world, node, "merge", async () => {
    if (await joinDomain(world, node, from.origin)) world.count("domains-merged");
  });
};

export const deleteEntry = (world: World, node: SimulatedNode, { entry: at }: ActionOf<"delete">): boolean =>
  written(world, node, "deletion", async (entries) => {
    const entry = entries[at % entries.length];
    if (entry === undefined) return undefined;
    world.count("written-while-away");
    return { write: (transaction) => transaction.delete(entry.uuid) };
  });

const GRANT = { tags: { add: ["role"] }, settings: { set: { key: "secret" } }, admin: true };
const REVOCATION = { tags: { remove: ["role"] }, settings: { remove: ["key"] }, admin: REMOVE };

export const writeEntry = (world: World, node: SimulatedNode, { entry, step }: ActionOf<"write-entry">): boolean => {
  if (!world.hasOwnWorkload) return false;
  world.turns += 1;
  const uuid = racedUuid(entry);
  const values = { title: `t${world.turns}`, tags: [`t${world.turns}`], settings: { k0: world.turns } };
  const write = async (transaction: Transaction): Promise<unknown> => {
    if (step === "create") return transaction.create(values, { uuid });
    if (step === "change") return transaction.modify(uuid, values);
    if (step === "grant") return transaction.modify(uuid, GRANT);
    if (step === "revoke") return transaction.modify(uuid, REVOCATION).then(() => world.count("removal-raced"));
    if (step === "restore") return (transaction as RecordingTransaction).restore(uuid);
    await transaction.delete(uuid);
    return world.count("deletion-raced");
  };
  return written(world, node, "write to one entry", async () => ({ write }));
};

export const bringEntryBack = (world: World, node: SimulatedNode, { entry: at }: ActionOf<"bring-back">): boolean => {
  world.turns += 1;
  const turn = world.turns;
  return written(world, node, "restore of a deleted entry", async () => ({
    write: async (transaction) => {
      const found = await Promise.all(WORKLOAD_UUIDS.map((uuid) => transaction.lookup(uuid)));
      const deleted = WORKLOAD_UUIDS.filter((_, index) => found[index]?.kind === "tombstone");
      const uuid = deleted[at % deleted.length];
      if (uuid === undefined) return;
      await bringBack(transaction, uuid, turn);
      world.count("brought-back");
    },
  }));
};

/**
 * Simulates an application that reads an entry and writes it back with one attribute changed or one array element
 * added. Nothing else may change, not even values that were hidden from the application.
 */
export const writeBack = (world: World, node: SimulatedNode, { seed }: ActionOf<"write-back">): boolean => {
  const random = SeededRandom.of(seed);
  world.turns += 1;
  const title = `back ${world.turns}`;
  return written(world, node, "write-back", async (entries) => {
    const partlyHidden = entries.filter(({ hidden }) => hidden.length > 0);
    const from = partlyHidden.length > 0 && random.chance(0.7) ? partlyHidden : entries;
    if (from.length === 0) return undefined;
    world.count("written-back");
    const entry = random.pick(from);
    const { uuid, attributes, version: ifVersion } = entry;
    const members = Array.isArray(attributes.members) ? attributes.members : [];
    const more = { members: [...members, random.pick(WORKLOAD_UUIDS)] };
    const write = random.chance(0.5)
      ? (transaction: Transaction) => transaction.modify(uuid, more, { ifVersion })
      : (transaction: Transaction) => transaction.put(uuid, { ...attributes, title }, { ifVersion });
    return { entry, write };
  });
};

export const addOrWrite = (world: World, node: SimulatedNode, { entry: at, seed }: ActionOf<"add">): boolean => {
  const random = SeededRandom.of(seed);
  const isCounter = random.chance(0.5);
  const element = `a${random.below(6)}`;
  const amount = random.between(1, 9);
  return written(world, node, "write that adds a value", async (entries) => {
    const entry = entries[at % entries.length];
    // A node that was starting during a schema change still runs with its former schema.
    const schema = node.replica?.schema;
    if (entry === undefined || schema === undefined) return undefined;
    if (node.schema === NEXT_SCHEMA) world.count("kind-changed");
    const change = isCounter
      ? { visits: mergeKindOf(schema, "visits") === "counter" ? { increment: amount } : 10 * amount }
      : { mixed: mergeKindOf(schema, "mixed") === "set" ? { add: [element] } : [element, "b"] };
    return { write: (transaction) => transaction.modify(entry.uuid, change) };
  });
};

interface IntendedWrite {
  /** The entry that the writer read earlier. The write must keep any values that were hidden in it. */
  readonly entry?: Entry;
  readonly write: (transaction: Transaction) => Promise<unknown>;
}

/** Runs one transaction for a writer that has read all entries first. */
export const written = (
  world: World,
  node: SimulatedNode,
  what: string,
  decide: (entries: readonly Entry[]) => Promise<IntendedWrite | undefined>,
  mayFail: (error: unknown) => boolean = isNothingToDo,
): boolean => {
  const { replica, process, index } = node;
  if (replica === undefined || process === undefined || index === world.plan.pullOnly) return false;
  process.writes += 1;
  const writing = async (): Promise<void> => {
    const intended = await decide(await workloadEntriesOf(replica));
    if (intended) await recordingWriter(replica, node, world.history, intended.entry).transact(intended.write);
  };
  const done = writing().finally(() => {
    process.writes -= 1;
  });
  world.watch(`a ${what} at node ${index}`, done, mayFail);
  return true;
};
