import { afterEach, expect, test } from "vitest";
import { internalsOf } from "../../internals/internals-of.js";
import { refused } from "../../testing/links.js";
import { rightsOf } from "../../testing/sites.js";
import {
  closeAll,
  createEntries,
  originOf,
  partner,
  type TestNode,
  testNode,
  topology,
} from "../../testing/test-topology.js";

const MAX_MS = 60_000;

let nodes: TestNode[] = [];
afterEach(() => closeAll(nodes));

/** Creates members with a limit of one minute. The first `counted` of them are writable and have an origin. */
const startMembers = async (count: number, counted = count): Promise<void> => {
  nodes = await topology(
    Array.from({ length: count }, (_, at) => `node-${at}`),
    { stalenessMaxMs: MAX_MS },
  );
  await createEntries(nodes[0] as TestNode, 1);
  for (const [at, node] of nodes.entries()) {
    const others = nodes.slice(0, counted).flatMap((other) => (other === node ? [] : [originOf(other)]));
    internalsOf(node.replica).memberLinks.planQuorum?.({ others, includesSelf: at < counted });
  }
};

/** Links the nodes for which `isLinked` holds. A link between two different sides cannot connect. */
const wire = (isLinked: (one: number, other: number) => boolean, sideOf: (at: number) => unknown = () => 0): void => {
  for (const [at, node] of nodes.entries())
    node.replica.setPartners(
      nodes.flatMap((other, to) =>
        at !== to && isLinked(at, to)
          ? partner(node, other, sideOf(at) === sideOf(to) ? {} : { connect: refused })
          : [],
      ),
    );
};

const inRing = (one: number, other: number): boolean => [1, nodes.length - 1].includes(Math.abs(one - other));

const staleNodes = (): number[] => nodes.flatMap(({ replica }, at) => (replica.status().isStale ? [at] : []));

/** Lets time pass, and returns the nodes that were stale at any time. */
const pass = async (ms: number, stepMs = 5_000): Promise<number[]> => {
  const stale = new Set<number>();
  for (let passedMs = 0; passedMs < ms; passedMs += stepMs) {
    for (const { clock } of nodes) clock.advance(stepMs);
    for (let turn = 0; turn < 30; turn += 1) await new Promise(setImmediate);
    for (const at of staleNodes()) stale.add(at);
  }
  return [...stale];
};

test("a ring of twelve becomes fresh within seconds and stays so, until a minority of it is cut off", async () => {
  await startMembers(12);
  wire(inRing);
  await pass(4_000, 500);
  expect(await pass(5 * MAX_MS)).toEqual([]);
  wire(inRing, (at) => at < 5);
  await pass(7 * MAX_MS);
  expect(staleNodes()).toEqual([0, 1, 2, 3, 4]);
  wire(inRing);
  await pass(4_000, 500);
  expect(staleNodes()).toEqual([]);
});

test.each([
  { count: 5, side: 2, stale: [0, 1] },
  { count: 4, side: 2, stale: [] },
  { count: 6, side: 3, stale: [] },
])("if $side of $count nodes are cut off, the stale ones are $stale", async ({ count, side, stale }) => {
  await startMembers(count);
  wire(() => true);
  await pass(MAX_MS);
  wire(
    () => true,
    (at) => at < side,
  );
  await pass(4 * MAX_MS);
  expect(staleNodes()).toEqual(stale);
});

test("an outbound-only node does not keep a server fresh, and is stale with it", async () => {
  await startMembers(4, 3);
  wire(() => true);
  await pass(MAX_MS);
  wire(
    () => true,
    (at) => at % 3 === 0,
  );
  await pass(4 * MAX_MS);
  expect(staleNodes()).toEqual([0, 3]);
});

test("two servers without a membership stay fresh while their outbound-only partners are off", async () => {
  nodes = await topology(["a", "b", "laptop-1", "laptop-2", "laptop-3"], { stalenessMaxMs: MAX_MS });
  const [a, b, ...laptops] = nodes as [TestNode, TestNode, ...TestNode[]];
  for (const [node, other] of [
    [a, b],
    [b, a],
  ] as const) {
    const offline = laptops.map((laptop) => partner(node, laptop, { calls: true, connect: refused }));
    node.replica.setPartners([partner(node, other), ...offline]);
  }
  await pass(3 * MAX_MS);
  expect(staleNodes()).toEqual([2, 3, 4]);
});

test("a site that is in sync with a stale hub is stale too", async () => {
  await startMembers(2);
  const [hub, other] = nodes as [TestNode, TestNode];
  const site = await testNode("s1", { stalenessMaxMs: MAX_MS });
  nodes.push(site);
  site.replica.setPartners([partner(site, hub, { automaticRefresh: true })]);
  const toSite = partner(hub, site, { site: rightsOf(site) });
  const linkHub = (options = {}): void => hub.replica.setPartners([toSite, partner(hub, other, options)]);
  linkHub();
  other.replica.setPartners([partner(other, hub)]);
  await pass(MAX_MS);
  expect(await pass(2 * MAX_MS)).toEqual([]);
  linkHub({ connect: refused });
  await pass(2 * MAX_MS);
  expect(staleNodes()).toEqual([0, 2]);
  linkHub();
  await pass(MAX_MS);
  expect(staleNodes()).toEqual([]);
});
