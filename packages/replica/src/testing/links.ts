import { type Channel, ProtocolError } from "@concordat/protocol";
import { afterEach, beforeEach, expect, vi } from "vitest";
import type { LinkState, PartnerStatus } from "../index.js";
import {
  closeAll,
  createEntries,
  expectSound,
  originOf,
  partner,
  refreshFrom,
  type TestNode,
  testNode,
} from "./test-topology.js";

/**
 * Gives each test in the file a node with some entries and an unlinked copy of it. Both are verified after the test.
 */
export const usePairOfCopies = (take: (pair: readonly [TestNode, TestNode]) => void): void => {
  let pair: readonly [TestNode, TestNode];
  beforeEach(async () => {
    pair = [await testNode("a"), await testNode("b")];
    const [first, copy] = pair;
    await createEntries(first, 3);
    await refreshFrom(copy, first);
    take(pair);
  });
  afterEach(async () => {
    await expectSound(pair);
    await closeAll(pair);
  });
};

/** Retries `check` until it passes. Use it to wait for links, which run in the background. */
export const eventually = (check: () => void | Promise<void>): Promise<void> => vi.waitFor(check, { interval: 2 });

/** Fails with the same error as a connection to a port that nothing is listening on. */
export const refused = (): Promise<Channel> =>
  Promise.reject(new ProtocolError("connection_refused", "nothing listens there", { blame: "network" }));

export const linkState = (node: TestNode, other: TestNode): LinkState | undefined =>
  node.replica.status().partners.find(({ origin }) => origin === originOf(other))?.state;

export const statusOf = (node: TestNode): PartnerStatus => {
  const [status] = node.replica.status().partners;
  if (status === undefined) throw new Error(`${node.name} has no partner`);
  return status;
};

export const becomes = (node: TestNode, other: TestNode, state: LinkState): Promise<void> =>
  eventually(() => expect(linkState(node, other), statusOf(node).message).toBe(state));

/** Links both nodes, and waits until they are in sync. */
export const link = async (left: TestNode, right: TestNode): Promise<void> => {
  left.replica.setPartners([partner(left, right)]);
  right.replica.setPartners([partner(right, left)]);
  await becomes(left, right, "in-sync");
  await becomes(right, left, "in-sync");
};
