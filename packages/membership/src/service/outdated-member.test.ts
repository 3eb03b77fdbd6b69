import { expect, test } from "vitest";
import { readStatement } from "../statement-bytes.js";
import { ServiceNetwork, type ServiceNode } from "../testing/service-network.js";
import type { Message } from "./message.js";

/** Creates a cluster of two full nodes and a site that uses the first node as its hub. */
const cluster = async () => {
  const network = new ServiceNetwork();
  const [hub, other, site] = [network.node("hub"), network.node("other"), network.caller("box")];
  await other.service.join((await hub.service.invite()).token);
  await site.service.join((await hub.service.invite({ name: "shop", reads: ["all"], writes: [] })).token);
  site.follows = hub.origin;
  await exchange(hub, other, site);
  return { network, hub, other, site };
};

const exchange = async (...nodes: readonly ServiceNode[]): Promise<void> => {
  for (const node of nodes) await node.service.exchange();
  // The responding side finishes after the connecting side has returned.
  await new Promise(setImmediate);
};

const certificatesOf = (member: ServiceNode, at: ServiceNode): readonly Uint8Array[] | undefined =>
  at.service.members.find(({ key }) => key === member.service.key)?.certificates;

test("a site accepts a full node again after that node is restored with an earlier certificate", async () => {
  const { network, hub, other, site } = await cluster();
  network.nodes.delete(other.origin);
  const backup = { kept: hub.kept, certificate: hub.certificate };
  hub.certificate = network.chance.bytes(12);
  await exchange(hub, site);
  expect(certificatesOf(hub, site)).toEqual([hub.certificate]);

  Object.assign(hub, backup).start();
  await exchange(hub);
  await exchange(site);
  await exchange(site);
  expect(certificatesOf(hub, site)).toEqual([backup.certificate]);
});

test("a node that presents an unknown certificate at a member's origin receives only that member's profile", async () => {
  const { network, hub, site } = await cluster();
  const backup = { kept: hub.kept, certificate: hub.certificate };
  hub.certificate = network.chance.bytes(12);
  await network.node("third").service.join((await hub.service.invite()).token);
  await exchange(hub, site);
  Object.assign(hub, backup).start();
  site.start();
  const sent: Uint8Array[] = [];
  network.onMessage = (message, to) => {
    if (to === hub && message.kind === "statements") sent.push(...message.statements);
  };
  for (const origin of network.nodes.keys()) if (origin !== hub.origin) network.nodes.delete(origin);
  await exchange(site);
  expect(sent.map((bytes) => readStatement(bytes).content)).toMatchObject([
    { kind: "profile", author: hub.service.key },
  ]);
});

test("a site that cannot store new statements still delivers its report", async () => {
  const { network, hub, site } = await cluster();
  await network.node("third").service.join((await hub.service.invite()).token);
  site.keepsMembership = false;
  const sent: Message["kind"][] = [];
  network.onMessage = ({ kind }, to) => void (to === hub && sent.push(kind));
  await exchange(site);
  expect(site.origins).toHaveLength(3);
  expect(sent).toContain("reports");
});
