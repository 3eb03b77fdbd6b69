import { decodeValue } from "@concordat/protocol";
import { describe, expect, it } from "vitest";
import { type ClusterToken, settingCodec } from "../fleet/setting.js";
import { Settings } from "../fleet/settings.js";
import { codeOf, fiveMembers, type ServiceNode } from "../testing/service-network.js";
import type { MembershipState } from "./membership-host.js";

const tokenOf = (name: string, { network }: ServiceNode): ClusterToken => ({
  sha256: Buffer.from(network.chance.bytes(32)).toString("hex"),
  name,
  scope: "monitor",
  expiresAtMs: undefined,
  createdAtMs: network.nowMs,
});

const namesAt = ({ service }: ServiceNode): readonly string[] => service.tokens.all.map(({ name }) => name).sort();

const exchangeAll = async (nodes: readonly ServiceNode[]): Promise<void> => {
  for (const node of [...nodes, ...nodes]) await node.service.exchange();
};

const NOBODY = { unreached: [] };

describe("cluster tokens", () => {
  it("a new token has reached every full node by the time the command returns, and survives a restart", async () => {
    const { nodes } = await fiveMembers();
    const token = tokenOf("prometheus", nodes[0]);
    expect(await nodes[0].service.tokens.issue(token)).toEqual(NOBODY);
    for (const node of nodes) expect(node.start().tokens.find(token.sha256)).toMatchObject(token);
    expect(await nodes[1].service.tokens.issue(tokenOf("prometheus", nodes[1]))).toBeUndefined();
    expect(await nodes[1].service.tokens.revoke("prometheus")).toEqual(NOBODY);
    for (const node of nodes) expect(namesAt(node)).toEqual([]);
    expect(await nodes[1].service.tokens.revoke("prometheus")).toBeUndefined();
  });

  it("reports the nodes that missed a token change (offline or disk full), and updates them later", async () => {
    const { network, nodes } = await fiveMembers();
    const [a, , c, d] = nodes;
    await a.service.tokens.issue(tokenOf("old", a));
    network.nodes.delete(c.origin);
    d.isDiskFull = true;
    const missed = { unreached: [c.origin, d.origin] };
    expect(await a.service.tokens.issue(tokenOf("new", a))).toEqual(missed);
    expect(await a.service.tokens.revoke("old")).toEqual(missed);
    expect(namesAt(c)).toEqual(["old"]);
    network.nodes.set(c.origin, c);
    d.isDiskFull = false;
    await exchangeAll(nodes);
    for (const node of nodes) expect(namesAt(node)).toEqual(["new"]);
  });

  it("a revoked token stays revoked after a node's disk is rolled back", async () => {
    const { nodes } = await fiveMembers();
    const [a, b] = nodes;
    await a.service.tokens.issue(tokenOf("leaked", a));
    const before = a.settings;
    await b.service.tokens.revoke("leaked");
    a.settings = before;
    a.start();
    await exchangeAll(nodes);
    for (const node of nodes) expect(namesAt(node)).toEqual([]);
  });

  it("only an administrator can issue or revoke a token", async () => {
    const { nodes } = await fiveMembers();
    const [a, , c] = nodes;
    const token = tokenOf("kept", a);
    await a.service.tokens.issue(token);
    expect(await codeOf(c.service.tokens.issue(tokenOf("own", c)))).toMatch(/^not_administrator/);
    expect(await codeOf(c.service.tokens.revoke("kept"))).toMatch(/^not_administrator/);
    const { membership, secret } = c.kept as MembershipState;
    const known = Settings.of(a.settings);
    const unauthorized = [
      settingCodec.sign(secret, { ...tokenOf("own", c), kind: "token", author: secret.key }),
      settingCodec.sign(secret, { kind: "token-end", author: secret.key, sha256: token.sha256 }),
    ];
    expect(known.with(unauthorized, membership)).toBe(known);
  });

  it.each(["another administrator", "itself"])("tokens stay valid after their issuer is removed by %s", async (by) => {
    const { nodes } = await fiveMembers();
    const [a, ...staying] = nodes;
    await a.service.tokens.issue(tokenOf("prometheus", a));
    await (by === "itself" ? a : nodes[1]).service.remove(a.origin);
    await exchangeAll(nodes);
    for (const node of staying) expect(node.start().tokens.all).toMatchObject([{ name: "prometheus" }]);
    // A removed node accepts no cluster tokens, because it would never be notified of a revocation.
    expect(namesAt(a)).toEqual([]);
  });

  it("a token that an administrator issues after being removed is not valid", async () => {
    const { network, nodes } = await fiveMembers();
    const [a, b, c] = nodes;
    const reachable = (...some: readonly ServiceNode[]): void => {
      network.nodes.clear();
      for (const node of some) network.nodes.set(node.origin, node);
    };
    reachable(b);
    await b.service.remove(a.origin);
    reachable(a, c);
    await a.service.tokens.issue(tokenOf("late", a));
    expect(namesAt(c)).toEqual(["late"]);
    reachable(...nodes);
    await exchangeAll(nodes.slice(1));
    for (const node of nodes.slice(1)) expect(namesAt(node)).toEqual([]);
  });

  it("a node that leaves and founds its own cluster discards all cluster tokens", async () => {
    const { nodes } = await fiveMembers();
    const [a, b] = nodes;
    await b.service.tokens.issue(tokenOf("prometheus", b));
    await a.service.remove(b.origin);
    await b.service.remove(b.origin);
    expect(b.service.role).toBe("administrator");
    expect(b.start().tokens.all).toEqual([]);
  });

  it("the encoding of cluster settings is stable", async () => {
    const { secret } = (await fiveMembers()).nodes[0].kept as MembershipState;
    const [author, sha256] = [secret.key, "ab".repeat(32)];
    const signed = [
      settingCodec.sign(secret, {
        kind: "token",
        author,
        sha256,
        name: "a",
        scope: "read",
        expiresAtMs: 2,
        createdAtMs: 1,
      }),
      settingCodec.sign(secret, { kind: "token-end", author, sha256 }),
      settingCodec.sign(secret, { kind: "expectation", author, subject: author, serial: 1, everyMs: 2 }),
    ];
    const [key, hash] = [author, sha256].map((hex) => Uint8Array.from(Buffer.from(hex, "hex")));
    expect(signed.map(({ bytes }) => (decodeValue(bytes) as readonly unknown[])[0])).toEqual([
      ["token", key, hash, "a", 1, 2, 1],
      ["token-end", key, hash],
      ["expectation", key, key, 1, 2],
    ]);
  });
});
