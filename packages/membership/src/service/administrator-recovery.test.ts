import { beforeEach, expect, it } from "vitest";
import { codeOf, expectEachOther, type FiveMembers, fiveMembers } from "../testing/service-network.js";

let network: FiveMembers["network"];
let nodes: FiveMembers["nodes"];
beforeEach(async () => {
  ({ network, nodes } = await fiveMembers());
});

it("a member cannot promote itself while an administrator is still responding", async () => {
  const [a, , c] = nodes;
  expect(await codeOf(c.service.recover())).toMatch(
    /^recovery_refused: The administrator repl:..a:1 .*promote repl:..c:1/,
  );
  expect(await codeOf(a.service.recover())).toMatch(/^recovery_refused/);
});

it("recovery promotes a member to administrator, but every other node must approve the promotion", async () => {
  const [a, b, c, d, e] = nodes;
  for (const lost of [a, b]) network.nodes.delete(lost.origin);
  await c.service.recover();
  expect(c.service.role).toBe("administrator");
  // The other members ignore admissions and removals that the self-promoted administrator signs.
  const f = network.node("f");
  await f.service.join((await c.service.invite()).token);
  await c.service.remove(e.origin);
  expect(d.origins).not.toContain(f.origin);
  expect(e.service.isMember).toBe(true);
  expect(d.service.recoveries).toEqual([c.origin]);
  await d.service.approve(c.origin);
  expect(d.service.recoveries).toEqual([]);
  expect(new Set(d.origins)).toEqual(new Set([a, b, c, d, f].map(({ origin }) => origin)));
  // The approval survives a restart, and a node that joins later inherits it from its inviter.
  await d.start().exchange();
  expect(d.origins).toContain(f.origin);
  expect(f.origins).toEqual(d.origins);
});

it("a self-promoted administrator needs no further approvals once a previous administrator returns and approves it", async () => {
  const [a, b, c, d] = nodes;
  for (const lost of [a, b]) network.nodes.delete(lost.origin);
  await c.service.recover();
  await d.service.approve(c.origin);
  network.nodes.set(a.origin, a);
  await a.service.exchange();
  await a.service.approve(c.origin);
  expect(b.kept?.membership.recognized).toEqual([]);
  network.nodes.set(b.origin, b);
  await a.service.exchange();
  await network.node("f").service.join((await c.service.invite()).token);
  await c.service.exchange();
  for (const node of [a, b, d]) expect(node.origins).toContain("repl://f:1");
});

it("recovery on both sides of a network partition results in two administrators", async () => {
  const [a, b, c, d, e] = nodes;
  for (const lost of [a, b]) network.nodes.delete(lost.origin);
  network.nodes.delete(d.origin);
  await c.service.recover();
  network.nodes.set(d.origin, d);
  network.nodes.delete(c.origin);
  await d.service.recover();
  network.nodes.set(c.origin, c);
  for (const node of [c, d, e, c]) await node.service.exchange();
  expect(e.service.recoveries).toEqual([c.origin, d.origin]);
  for (const node of [c, d, e]) for (const other of node.service.recoveries) await node.service.approve(other);
  await c.service.remove(a.origin);
  await d.service.remove(b.origin);
  expectEachOther([c, d, e]);
});

it("recovery is rejected for a removed member and for a node that was never admitted", async () => {
  const [a, , c, d] = nodes;
  await a.service.remove(c.origin);
  expect(await codeOf(c.service.recover())).toMatch(/^not_a_member/);
  expect(await codeOf(network.node("z").service.recover())).toMatch(/^not_a_member/);
  expect(await codeOf(d.service.approve(c.origin))).toMatch(/^not_administrator/);
});
