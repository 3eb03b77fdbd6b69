import { beforeEach, expect, it } from "vitest";
import { codeOf, expectEachOther, fiveMembers, ServiceNetwork, type ServiceNode } from "../testing/service-network.js";

let network: ServiceNetwork;
let a: ServiceNode;
beforeEach(() => {
  network = new ServiceNetwork();
  a = network.node("a");
});

const nodesNamed = (...names: string[]): ServiceNode[] => names.map((name) => network.node(name));

it("a token admits only one node, even if several use it concurrently", async () => {
  const { token } = await a.service.invite();
  const others = nodesNamed("b", "c", "d", "e");
  const outcomes = await Promise.all(others.map((node) => codeOf(node.service.join(token))));
  const joined = others.filter((_, index) => outcomes[index] === "done");
  expect(joined).toHaveLength(1);
  expect(outcomes.filter((outcome) => outcome.startsWith("join_refused: This token is unknown, used"))).toHaveLength(3);
  expectEachOther([a, ...joined]);
  expect(a.service.invitations.map(({ usedBy }) => usedBy)).toEqual(joined.map(({ origin }) => origin));
});

it("an unreachable node does not consume a token that a reachable node also presents", async () => {
  const { token } = await a.service.invite();
  const [b, c] = nodesNamed("b", "c") as [ServiceNode, ServiceNode];
  network.nodes.delete(b.origin);
  const outcomes = await Promise.all([b, c].map((node) => codeOf(node.service.join(token))));
  expect(outcomes).toEqual([expect.stringContaining("cannot connect"), "done"]);
});

it("a join fails if its token is revoked while the join is in progress", async () => {
  const { token, invitation } = await a.service.invite();
  const [b] = nodesNamed("b") as [ServiceNode];
  const { connect } = network;
  network.connect = (from, origin) => {
    if (from === a) a.service.revokeInvitation(invitation.id);
    return connect.call(network, from, origin);
  };
  expect(await codeOf(b.service.join(token))).toContain("This token is unknown, used, revoked or expired");
  expect(a.origins).toEqual([a.origin]);
});

it("all tokens work if a node's first invitations are created concurrently", async () => {
  const others = nodesNamed("b", "c", "d");
  const invited = await Promise.all(others.map(() => a.service.invite()));
  await Promise.all(others.map((node, index) => node.service.join(invited[index]?.token ?? "")));
  for (const node of [a, ...others]) await node.service.exchange();
  expectEachOther([a, ...others]);
  // There are two administrators, as if the nodes had joined one after the other.
  expect(a.service.members.filter(({ role }) => role === "administrator")).toHaveLength(2);
});

it("concurrent joins, removals and promotions all take effect", async () => {
  const { nodes, network: all } = await fiveMembers();
  const [first, second, third, fourth, fifth] = nodes;
  const f = all.node("f");
  const g = all.node("g");
  const tokens = [await first.service.invite(), await second.service.invite()] as const;
  await Promise.all([
    f.service.join(tokens[0].token),
    g.service.join(tokens[1].token),
    first.service.remove(fourth.origin),
    first.service.promote(third.origin),
    second.service.remove(fifth.origin),
  ]);
  for (const node of [first, second, third, f, g]) await node.service.exchange();
  expectEachOther([first, second, third, f, g]);
  expect(third.service.role).toBe("administrator");
});

it("a removed node can found a new cluster, and the new members know its origin", async () => {
  const [b, c] = nodesNamed("b", "c") as [ServiceNode, ServiceNode];
  await b.service.join((await a.service.invite()).token);
  await a.service.remove(b.origin);
  await c.service.join((await b.service.invite()).token);
  expectEachOther([b, c]);
});
