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

it("an administrator renames another member, and commands still accept the old origins", async () => {
  const [a, b, c] = nodes;
  await b.service.rename("repl://c:1", "repl://new:1");
  expect(c.origin).toBe("repl://new:1");
  expectEachOther(nodes);
  await c.service.rename("repl://c:1", "repl://newer:1");
  expectEachOther(nodes);
  for (const node of nodes) expect(node.service.currentOrigin("repl://c:1")).toBe("repl://newer:1");
  const renamed = a.service.members.find(({ origin }) => origin === c.origin);
  expect(renamed?.formerOrigins).toEqual(["repl://c:1", "repl://new:1"]);
  await a.service.remove("repl://new:1");
  expectEachOther(nodes.filter((node) => node !== c));
});

it.each<[string, (c: ServiceNode) => unknown]>([
  ["at repl://new:1 is not repl://c:1", () => network.nodes.set("repl://new:1", nodes[1])],
  ["no space left on device", (c) => Object.assign(c, { isDiskFull: true })],
  ["Change it in the application", (c) => Object.assign(c, { hasOwnOrigin: false }).start()],
  ["repl://c:1 is not responding at its current origin or at repl://new:1", (c) => network.nodes.delete(c.origin)],
])("a rejected rename changes nothing: %s", async (expected, prepare) => {
  const [a, , c] = nodes;
  prepare(c);
  const before = network.nodes.get("repl://new:1");
  const outcome = await codeOf(a.service.rename("repl://c:1", "repl://new:1"));
  expect(outcome).toMatch(new RegExp(`^rename_refused: .*${expected}`));
  expect(c.origin).toBe("repl://c:1");
  expect(network.nodes.get("repl://new:1")).toBe(before);
  expectEachOther(nodes);
});

it("a non-administrator can rename only itself, and no member can take another member's origin", async () => {
  const [a, , c, d] = nodes;
  expect(await codeOf(c.service.rename(d.origin, "repl://new:1"))).toMatch(/^not_administrator/);
  expect(await codeOf(a.service.rename(d.origin, c.origin))).toMatch(/^rename_refused: .* belongs to another member/);
  await c.service.rename(c.origin, "repl://new:1");
  expectEachOther(nodes);
});

it("if all members change origin at once, they reconnect once one member is given the new origins", async () => {
  const [a, ...others] = nodes;
  network.nodes.clear();
  for (const node of nodes) {
    Object.assign(node, { origin: node.origin.replace(":1", ":2"), hasOwnOrigin: false }).start();
    network.nodes.set(node.origin, node);
  }
  for (const node of nodes) await node.service.exchange();
  expect(a.origins).toContain("repl://b:1");
  for (const { origin } of others) await a.service.rename(origin.replace(":2", ":1"), origin);
  for (const node of nodes) await node.service.exchange();
  expectEachOther(nodes);
});
