import { NodeMembership } from "@concordat/daemon/testing";
import type { ConditionJson } from "@concordat/http-api/json";
import { expect, type MockInstance, onTestFinished, vi } from "vitest";
import { eventually } from "../testing/eventually.js";
import type { TestNode } from "../testing/node.js";
import { createCaller, createNode } from "../testing/nodes.js";
import { shopToken } from "../testing/sites.js";
import type { Situation } from "./follow-remedy.js";
import { QUICK } from "./link-situations.js";

/**
 * A shop, the hub that it replicates with, and the full node on which the operator runs commands. That full node may be
 * the hub itself.
 */
export interface Chain {
  readonly shop: TestNode;
  readonly hub: TestNode;
  readonly headquarters: TestNode;
}

/** A shop with a problem, together with the manual steps that its remedy may require. */
export interface SiteSituation extends Chain, Pick<Situation, "acts" | "others" | "release" | "words"> {
  /** Runs after the test has observed the condition, and removes the fault that prevented the shop from recovering. */
  readonly beforeRemedy?: () => Promise<unknown>;
  readonly afterRemedy?: () => Promise<unknown>;
  /** The index of the remedy to follow, if the site offers several. */
  readonly way?: number;
  /** Set if the site cannot report the condition itself, in which case headquarters has to detect it. */
  readonly isFoundAtHeadquarters?: true;
}

/** Triggers a condition on a shop. Returns `undefined` if that is not possible on this machine. */
export type SitePlant = () => Promise<SiteSituation | undefined>;

export interface ChainOptions {
  /** Adds a second full node, which receives the shop's reports while the hub is unavailable. */
  readonly hasTwoHubs?: true;
  /** Prepares the hub before its first start. */
  readonly beforeHub?: (hub: TestNode) => Promise<unknown>;
  /** Prepares the second full node before its first start. */
  readonly beforeHeadquarters?: (headquarters: TestNode) => Promise<unknown>;
  /** The `invite` options for the second full node. */
  readonly inviting?: readonly string[];
  /** Prepares the shop's empty directory. */
  readonly beforeJoin?: (shop: TestNode) => Promise<unknown>;
  /** Prepares the shop after it has joined, and before its first start. */
  readonly beforeShop?: (shop: TestNode) => Promise<unknown>;
}

const REPLICATION = `${QUICK}certificate_renew_before = "never"\n`;

/** Joins a shop to a running hub, without starting it. The shop never switches to another hub. */
export const joinedShop = async (hub: TestNode, beforeJoin?: ChainOptions["beforeJoin"]): Promise<TestNode> => {
  const shop = await createCaller("shop-1");
  await beforeJoin?.(shop);
  expect(await shop.run("join", await shopToken(hub, shop.origin))).toMatchObject({ exitCode: 0 });
  await shop.addReplicationLines(`${REPLICATION}switch_after = "30d"\n`);
  return shop;
};

/** Starts a hub and a shop that has sent its first sale. */
export const startChain = async ({
  hasTwoHubs,
  beforeHub,
  beforeHeadquarters,
  inviting = [],
  beforeJoin,
  beforeShop,
}: ChainOptions = {}): Promise<Chain> => {
  const hub = await createNode();
  await hub.addReplicationLines(REPLICATION);
  await beforeHub?.(hub);
  await hub.start();
  const headquarters = hasTwoHubs ? await createNode() : hub;
  if (hasTwoHubs) {
    await headquarters.addReplicationLines(REPLICATION);
    await beforeHeadquarters?.(headquarters);
    await headquarters.start();
    await headquarters.json("join", (await hub.json<{ token: string }>("invite", ...inviting)).token);
  }
  const shop = await joinedShop(hub, beforeJoin);
  await beforeShop?.(shop);
  await shop.start();
  const sale = await shop.put({ title: "precious" });
  await eventually(() => headquarters.has(sale), Boolean);
  return { shop, hub, headquarters };
};

let attach: MockInstance<NodeMembership["attach"]>;

/** Tracks the nodes that start in this process during the test, so that `hurry` can find them. */
export const watchMemberships = (): void => {
  attach = vi.spyOn(NodeMembership.prototype, "attach");
  onTestFinished(() => attach.mockRestore());
};

/** Makes a shop in this process start its next round of membership exchanges now, instead of within ten seconds. */
export const hurry = ({ origin, clock, lastWords }: TestNode): void => {
  const membership = (attach.mock.contexts as NodeMembership[]).findLast((one) => one.origin === origin);
  const tell = (): void => membership?.tellOfItself();
  if (lastWords === undefined) return;
  if (clock) clock.run(tell);
  else tell();
};

/**
 * Returns a condition as the shop itself reports it. Also triggers a membership exchange, because the shop detects some
 * conditions only during such an exchange.
 */
export const conditionAt = async (shop: TestNode, code: string): Promise<ConditionJson | undefined> => {
  hurry(shop);
  return (await shop.status()).conditions?.find((one) => one.code === code);
};

let chainAheadMs = 0;

/**
 * Installs a clock for all nodes that start in this process during the test. Unlike `advanceClock`, advancing this
 * clock also affects the components of a running node that have saved a reference to `Date.now`, such as the membership
 * service.
 */
export const installChainClock = (): void => {
  const { now } = Date;
  chainAheadMs = 0;
  Date.now = () => now() + chainAheadMs;
  onTestFinished(() => {
    Date.now = now;
  });
};

export const advanceChainClock = (ms: number): void => {
  chainAheadMs += ms;
};
