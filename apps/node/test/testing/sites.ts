import type { EntryJson, SiteJson, SitesJson } from "@concordat/http-api/json";
import { expect } from "vitest";
import { eventually } from "./eventually.js";
import type { TestNode } from "./node.js";
import { createCaller, createNode } from "./nodes.js";

/**
 * Returns an invitation token for a shop that can read the shared area and its own area, and can write only to its own
 * area.
 */
export const shopToken = async (inviter: TestNode, name: string): Promise<string> =>
  (await inviter.json<{ token: string }>("invite", "--name", name, "--reads", `all,${name}`, "--writes", name)).token;

/**
 * Joins a shop with `invite` and `join`, without starting its daemon. The shop fails over after one second if its full
 * node is down.
 */
export const joinShop = async (inviter: TestNode, name: string, machine: readonly string[] = []): Promise<TestNode> => {
  const shop = await createCaller(name);
  shop.machine = machine;
  const { exitCode, stderr } = await shop.run("join", await shopToken(inviter, name));
  expect(exitCode, stderr).toBe(0);
  expect(stderr).toContain("✔ Test writes replicated in both directions");
  await shop.addReplicationLines('switch_after = "1s"\ntask_poll_interval = 1\n');
  return shop;
};

export const startShop = async (inviter: TestNode, name: string): Promise<TestNode> => {
  const shop = await joinShop(inviter, name);
  await shop.start();
  return shop;
};

/** Starts two full nodes, and joins the second to the first. */
export const startHeadquarters = async (): Promise<[TestNode, TestNode]> => {
  const a = await createNode();
  const b = await createNode();
  await Promise.all([a.start(), b.start()]);
  expect(await b.run("join", (await a.json<{ token: string }>("invite")).token)).toMatchObject({ exitCode: 0 });
  return [a, b];
};

/** Waits until a full node's report about a site satisfies `isExpected`, and returns that report. */
export const siteIs = async (
  node: TestNode,
  name: string,
  isExpected: (site: SiteJson) => boolean,
): Promise<SiteJson> => {
  const read = async () => (await node.ask<SitesJson>("GET", "/v1/sites")).sites.find((site) => site.name === name);
  return (await eventually(read, (site) => site !== undefined && isExpected(site), 60_000)) as SiteJson;
};

/** Waits until a shop has exactly the entries that a full node has in the shop's areas. */
export const holdsItsPart = async (shop: TestNode, whole: TestNode, deadlineMs?: number): Promise<void> => {
  const differences = async (): Promise<readonly string[]> => {
    const [here, there] = await Promise.all([entriesOf(shop), entriesOf(whole, ["all", shop.origin])]);
    const only = (some: ReadonlySet<string>, others: ReadonlySet<string>, { origin }: TestNode): string[] =>
      [...some].filter((one) => !others.has(one)).map((one) => `only on ${origin}: ${one}`);
    return [...only(here, there, shop), ...only(there, here, whole)].slice(0, 5);
  };
  await eventually(differences, ({ length }) => length === 0, deadlineMs);
};

const entriesOf = async (node: TestNode, areas?: readonly unknown[]): Promise<ReadonlySet<string>> => {
  const lines = (await node.export()).split("\n").filter(Boolean);
  const entries = lines.map((line): EntryJson => JSON.parse(line));
  const held = entries.filter(({ attributes }) => areas?.includes(attributes.area) ?? true);
  return new Set(held.map(({ uuid, attributes }) => JSON.stringify([uuid, Object.entries(attributes).sort()])));
};
