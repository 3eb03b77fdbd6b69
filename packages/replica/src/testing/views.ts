import type { Uuid } from "@concordat/crdt";
import { expect } from "vitest";
import type { Conflict, Entry } from "../index.js";
import type { TestNode } from "./test-topology.js";

/** Returns every live entry as readers see it, including its hidden values. */
export const viewsOf = async ({ replica }: TestNode): Promise<readonly Entry[]> => {
  const entries: Entry[] = [];
  for await (const entry of replica.entries()) entries.push(entry);
  return entries;
};

export const conflictsOf = async ({ replica }: TestNode): Promise<readonly Conflict[]> =>
  (await replica.conflicts({ limit: 1_000 })).conflicts;

/** Expects equal entries, hidden values and conflicts on all nodes (docs/guarantees.md, guarantee 7). */
export const expectSameViews = async (nodes: readonly TestNode[]): Promise<void> => {
  const [first, ...others] = nodes as [TestNode, ...TestNode[]];
  const [views, conflicts] = [await viewsOf(first), await conflictsOf(first)];
  for (const other of others) {
    expect(await viewsOf(other), other.name).toEqual(views);
    expect(await conflictsOf(other), other.name).toEqual(conflicts);
  }
};

export const shown = async ({ replica }: TestNode, uuid: Uuid): Promise<unknown> =>
  (await replica.get(uuid))?.attributes;

export const hidden = async ({ replica }: TestNode, uuid: Uuid): Promise<readonly string[] | undefined> =>
  (await replica.get(uuid))?.hidden;

/** Returns the entries that have a unique value, but do not own it. An entry is repeated for each such value. */
export const duplicates = async (node: TestNode): Promise<readonly Uuid[]> =>
  (await conflictsOf(node)).flatMap(({ kind, losers }) => (kind === "unique" ? losers.map(({ uuid }) => uuid) : []));

export const only = (conflicts: readonly Conflict[]): Conflict => {
  expect(conflicts).toHaveLength(1);
  return conflicts[0] as Conflict;
};

/**
 * Runs each callback on its node, one after another, without replicating in between, so that the writes are
 * concurrent.
 */
export const apart = async <T = unknown>(
  ...work: readonly [TestNode, (node: TestNode) => Promise<T>][]
): Promise<T[]> => {
  const results: T[] = [];
  for (const [index, [node, run]] of work.entries()) {
    node.clock.micros += 1_000 * (index + 1);
    results.push(await run(node));
  }
  return results;
};

/** Returns a function for `apart` that creates an entry on the node that it is given. */
export const created =
  (attributes: Parameters<TestNode["replica"]["create"]>[0], uuid?: Uuid) =>
  ({ replica }: TestNode): Promise<Uuid> =>
    replica.create(attributes, uuid && { uuid });
