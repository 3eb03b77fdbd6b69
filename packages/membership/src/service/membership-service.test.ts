import { beforeEach, expect, it } from "vitest";
import { codeOf, expectEachOther, type FiveMembers, fiveMembers } from "../testing/service-network.js";

let network: FiveMembers["network"];
let nodes: FiveMembers["nodes"];
beforeEach(async () => {
  ({ network, nodes } = await fiveMembers());
});

it("all members learn of a removal immediately, even if the removed node is the founder and is offline", async () => {
  const [a, b, ...others] = nodes;
  network.nodes.delete(a.origin);
  await b.service.remove(a.origin);
  expectEachOther([b, ...others]);
  // The founder comes back online. It discovers that it was removed, and all members reject it.
  network.nodes.set(a.origin, a);
  await a.service.exchange();
  expect(a.service.isMember).toBe(false);
  expect(a.service.partners([]).members).toEqual([]);
  const table = { origin: a.origin, certificates: [a.certificate], type: "mutual-pull" } as const;
  expect(b.service.partners([table]).tables.size).toBe(0);
});

it("a running member learns of its removal immediately and drops its partners", async () => {
  const [a, b, ...others] = nodes;
  await a.service.remove(b.origin);
  expect(b.service.isMember).toBe(false);
  expect(b.service.partners([]).members).toEqual([]);
  expectEachOther([a, ...others]);
});

it("a removed node records when and by whom it was removed, until its cluster state is cleared", async () => {
  const [a, b, c] = nodes;
  expect(b.service.removal).toBeUndefined();
  const atMs = network.nowMs;
  await a.service.remove(b.origin);
  expect(b.service.removal).toEqual({ atMs, by: a.origin });
  expect(b.start().removal).toEqual({ atMs, by: a.origin });
  await b.service.remove(b.origin);
  expect(b.service.removal).toBeUndefined();
  expect(b.origins).toEqual([b.origin]);
  await c.service.remove(c.origin);
  expect(c.service.removal).toMatchObject({ by: "itself" });
});

it("an administrator that lost its disk becomes an administrator again when it rejoins", async () => {
  const [a, b, c] = nodes;
  b.loseDisk();
  await b.service.join((await a.service.invite()).token);
  expect(b.service.role).toBe("administrator");
  c.loseDisk();
  await c.service.join((await b.service.invite()).token);
  expect(c.service.role).toBe("writer");
  expectEachOther(nodes);
});

it("a not_administrator error never tells the user to run the command on the same node", async () => {
  const [a, b] = nodes;
  const other = network.node("f");
  await other.service.join((await a.service.invite()).token);
  // Reconfigure the node with the origin of an administrator that is gone but has not been removed yet.
  network.nodes.delete(b.origin);
  await other.moveTo(b.origin);
  expect(await codeOf(other.service.invite())).toMatch(/^not_administrator: .*Run the command on repl:..a:1\. /);
});

it("members recognise a node that changed its origin and renewed its certificate while it was stopped", async () => {
  const [, , c] = nodes;
  c.certificate = network.chance.bytes(12);
  await c.moveTo("repl://new:1");
  expectEachOther(nodes);
});

it("a node that has renewed its certificate but not yet published it is not mistaken for a clone", async () => {
  const [a, b] = nodes;
  b.certificate = network.chance.bytes(12);
  expect(b.service.isInUseElsewhere).toBe(false);
  await b.service.exchange();
  expect(a.service.members[1]?.certificates).toEqual([b.certificate]);
});

it("a promoted member can invite other nodes", async () => {
  const [a, , c] = nodes;
  await a.service.promote(c.origin);
  await expect(c.service.invite()).resolves.toHaveProperty("token");
});

it("members exchange status reports", async () => {
  const [a] = nodes;
  for (const node of nodes) await node.service.exchange();
  expect(a.service.members.map(({ report }) => report?.version)).toEqual(["1", "1", "1", "1", "1"]);
});
