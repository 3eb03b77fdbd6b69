import { beforeEach, expect, it } from "vitest";
import {
  codeOf,
  expectEachOther,
  type FiveMembers,
  fiveMembers,
  type ServiceNode,
} from "../testing/service-network.js";

let network: FiveMembers["network"];
let nodes: FiveMembers["nodes"];
beforeEach(async () => {
  ({ network, nodes } = await fiveMembers());
});

const joinBy = async (node: ServiceNode, inviter: ServiceNode): Promise<string> =>
  codeOf(node.service.join((await inviter.service.invite()).token));

it("an administrator that was replaced by a recovery can rejoin with a token", async () => {
  const [a, b, c, ...others] = nodes;
  for (const lost of [a, b]) network.nodes.delete(lost.origin);
  await c.service.recover();
  for (const node of others) await node.service.approve(c.origin);
  await c.service.remove(a.origin);
  network.nodes.set(a.origin, a);
  await a.service.exchange();
  // The node still considers itself a member, because it has no statement that authorises its removal.
  expect(a.service.isMember).toBe(true);
  expect(a.service.removal).toMatchObject({ by: expect.stringMatching(/^repl:/) });
  expect(await joinBy(a, c)).toBe("done");
  expect(a.service.removal).toBeUndefined();
  for (const node of [a, c, ...others]) await node.service.exchange();
  expect(c.origins).toContain(a.origin);
  expect(a.origins).toEqual(c.origins);
});

it("a member can rejoin with a token from another member that has lost its disk", async () => {
  const [a, b] = nodes;
  a.loseDisk();
  expect(await joinBy(b, a)).toBe("done");
  expectEachOther([a, b]);
});

it("a removed node and a node whose disk was rolled back can both rejoin with a token", async () => {
  const [a, b, c] = nodes;
  const old = b.kept;
  await a.service.remove(b.origin);
  expect(await joinBy(b, a)).toBe("done");
  b.kept = old;
  b.start();
  await b.service.exchange();
  expect(await joinBy(b, c.service.role === "administrator" ? c : a)).toBe("done");
  for (const node of nodes) await node.service.exchange();
  expectEachOther(nodes);
});

it("a member whose origin changed while it was stopped keeps its key when it joins again", async () => {
  const [a, b] = nodes;
  const { key } = b.service;
  const { token } = await a.service.invite();
  network.nodes.delete(b.origin);
  b.origin = "repl://moved:1";
  network.nodes.set(b.origin, b);
  b.start();
  // Run an exchange concurrently, as the daemon does at startup.
  await Promise.all([b.service.exchange(), b.service.join(token)]);
  expect(b.service.key).toBe(key);
  expectEachOther(nodes);
});

it("a clone detects that it is a copy while the original still runs at the same origin", async () => {
  const [a, b] = nodes;
  const copy = network.node("copy");
  Object.assign(copy, { kept: b.kept, certificate: b.certificate, origin: b.origin });
  copy.start();
  for (const node of [copy, b]) await node.service.exchange();
  expect([copy.service.isInUseElsewhere, b.service.isInUseElsewhere]).toEqual([true, false]);
  expect(await joinBy(copy, a)).toMatch(/^join_refused: This node is a copy .* responds at repl:..b:1 .* --origin/);
  copy.origin = "repl://copy:1";
  await copy.start().exchange();
  // The original machine keeps its name.
  expect(b.service.isInUseElsewhere).toBe(false);
  expect(a.origins).toContain(b.origin);
  expect(await joinBy(copy, a)).toBe("done");
  for (const node of [...nodes, copy]) await node.service.exchange();
  expectEachOther([...nodes, copy]);
});

it("a cluster that still has a writable member always has an administrator, regardless of which member leaves", async () => {
  const left: ServiceNode[] = [...nodes];
  while (left.length > 1) {
    const leaving = left.shift() as ServiceNode;
    await leaving.service.remove(leaving.origin);
    expect(left[0]?.service.role).toBe("administrator");
    expectEachOther(left);
  }
});

it("if two administrators remove each other concurrently, another member becomes administrator", async () => {
  const [a, b, ...others] = nodes;
  await Promise.all([a.service.remove(b.origin), b.service.remove(a.origin)]);
  for (const node of others) await node.service.exchange();
  expectEachOther(others);
  expect(others.filter(({ service }) => service.role === "administrator")).toHaveLength(1);
});

it("a node whose certificate changes while it probes its own origin is not mistaken for a clone", async () => {
  const { network, nodes } = await fiveMembers();
  const [a, b] = nodes;
  // A node probes its origin in its first round.
  a.start();
  const connect = network.connect.bind(network);
  network.connect = (from, origin) => {
    const dialling = Object.create(from, { certificate: { value: from.certificate } });
    a.certificate = network.chance.bytes(12);
    network.connect = connect;
    return connect(dialling, origin);
  };
  await a.service.exchange();
  expect(a.service.isInUseElsewhere).toBe(false);
  expect(b.service.members[0]?.certificates).toEqual([a.certificate]);
});
