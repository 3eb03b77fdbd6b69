import type { DomainUuid } from "@concordat/crdt";
import { beforeEach, describe, expect, it } from "vitest";
import { encodeJoinToken, readJoinToken } from "../join-token.js";
import { codeOf, SERVER, ServiceNetwork, type ServiceNode } from "../testing/service-network.js";

const [DOMAIN, OTHER_DOMAIN] = ["22222222-2222-4222-8222-222222222222", "33333333-3333-4333-8333-333333333333"] as [
  DomainUuid,
  DomainUuid,
];

let network: ServiceNetwork;
let a: ServiceNode;
let b: ServiceNode;
beforeEach(() => {
  network = new ServiceNetwork();
  [a, b] = [network.node("a"), network.node("b")];
});

describe("joining a cluster", () => {
  it("a join makes both nodes members of one cluster and reports two progress steps", async () => {
    const { token } = await a.service.invite();
    const steps: string[] = [];
    await b.service.join(token, { onStep: (step) => steps.push(step) });
    expect(steps).toEqual(["reached", "reached-back"]);
    expect(a.origins).toEqual(["repl://a:1", "repl://b:1"]);
    expect(b.origins).toEqual(a.origins);
    expect(b.service.partners([]).members).toMatchObject([
      { origin: "repl://a:1", type: "mutual-pull", automaticRefresh: true },
    ]);
    const ofInviter = () => a.service.partners([]).members;
    // The new node has not done its first refresh yet.
    expect(ofInviter()).toMatchObject([{ origin: "repl://b:1", type: "allow-pull" }]);
    await b.service.exchange();
    expect(ofInviter()).toMatchObject([{ origin: "repl://b:1", type: "mutual-pull", automaticRefresh: false }]);
    expect(a.applied).toEqual(ofInviter());
  });

  it("the inviter pulls from a new node after their first exchange, even if another node was removed earlier", async () => {
    for (const name of ["b", "c"]) {
      const node = network.node(name);
      await node.service.join((await a.service.invite()).token);
      await node.service.exchange();
      expect(a.applied).toMatchObject([{ origin: node.origin, type: "mutual-pull" }]);
      network.nodes.delete(node.origin);
      await a.service.remove(node.origin);
    }
  });

  it("members do not pull from a new node until its first refresh completes, however long that takes", async () => {
    [a.domainUuid, b.domainUuid] = [DOMAIN, OTHER_DOMAIN];
    await b.service.join((await a.service.invite()).token);
    await b.service.exchange();
    network.nowMs += 3_600_000;
    await a.service.exchange();
    expect(a.applied).toMatchObject([{ origin: "repl://b:1", type: "allow-pull" }]);
    expect(b.applied).toMatchObject([{ origin: "repl://a:1", type: "mutual-pull" }]);
    b.domainUuid = DOMAIN;
    await b.service.exchange();
    expect(a.applied).toMatchObject([{ origin: "repl://b:1", type: "mutual-pull" }]);
  });

  it("an inviter that lost its database pulls from an existing member again", async () => {
    [a.domainUuid, b.domainUuid] = [DOMAIN, DOMAIN];
    await b.service.join((await a.service.invite()).token);
    a.domainUuid = OTHER_DOMAIN;
    b.links = [{ origin: a.origin, state: "domain-mismatch", lagSeconds: undefined }];
    await b.service.exchange();
    await a.service.exchange();
    expect(a.applied).toMatchObject([{ origin: b.origin, type: "mutual-pull" }]);
  });

  it("a new node can confirm replication by asking the inviter to write an empty change", async () => {
    await b.service.join((await a.service.invite()).token);
    expect(await b.service.askForChange("repl://a:1")).toEqual({ server: SERVER, ts: network.nowMs });
    network.nodes.delete(a.origin);
    expect(await b.service.askForChange("repl://a:1")).toBeUndefined();
  });

  it("every member learns of a join immediately, and the second member can also invite", async () => {
    await b.service.join((await a.service.invite()).token);
    const c = network.node("c");
    await c.service.join((await b.service.invite()).token);
    await b.service.exchange();
    expect([a.origins, b.origins]).toEqual([c.origins, c.origins]);
    expect(c.service.members.map(({ role }) => role)).toEqual(["administrator", "administrator", "writer"]);
    await expect(c.service.invite()).rejects.toMatchObject({ code: "not_administrator" });
  });

  it("rerunning a join resumes where the previous attempt stopped", async () => {
    const { token } = await a.service.invite();
    await b.service.join(token);
    await b.service.join(token);
    // The last response was lost.
    b.kept = undefined;
    b.start();
    await b.service.join(token);
    await b.service.exchange();
    expect(a.origins).toEqual(["repl://a:1", "repl://b:1"]);
    expect(b.origins).toEqual(a.origins);
  });

  it.each<[string, (token: string) => string | Promise<string>]>([
    ["not_a_token: ", () => "hello"],
    ["token_altered: ", (token) => token.slice(0, -3)],
    [
      "token_expired: ",
      (token) => {
        network.nowMs += 3_600_001;
        return token;
      },
    ],
    [
      "join_refused: This token is unknown, used, revoked or expired",
      (token) => encodeJoinToken({ ...readJoinToken(token), secret: new Uint8Array(32) }),
    ],
    [
      "join_refused: This token is unknown, used, revoked or expired",
      async (token) => {
        await network.node("c").service.join(token);
        return token;
      },
    ],
    ["inviter_changed: ", (token) => encodeJoinToken({ ...readJoinToken(token), fingerprint: new Uint8Array(32) })],
    [
      "join_refused: The clock of the new node is 600 s ahead",
      (token) => {
        b.clockOffMs = 600_000;
        return token;
      },
    ],
    [
      "join_refused: repl://a:1 cannot connect to repl://b:1: connection refused",
      (token) => {
        network.nodes.delete(b.origin);
        return token;
      },
    ],
    [
      "join_refused: repl://a:1 cannot connect to repl://b:1: a different node responds",
      (token) => {
        network.nodes.set(b.origin, network.node("other"));
        return token;
      },
    ],
    [
      "join_refused: repl://a:1 is the inviter's own origin",
      (token) => {
        b.origin = a.origin;
        return token;
      },
    ],
  ])("a rejected join changes nothing: %s", async (expected, prepare) => {
    const token = await prepare((await a.service.invite()).token);
    const before = a.origins;
    expect(await codeOf(b.service.join(token))).toContain(expected);
    expect(a.origins).toEqual(before);
    expect(b.kept).toBeUndefined();
  });

  it("a node that belongs to another cluster cannot join until it leaves that cluster", async () => {
    const c = network.node("c");
    const d = network.node("d");
    await d.service.join((await c.service.invite()).token);
    const { token } = await a.service.invite();
    await expect(d.service.join(token)).rejects.toMatchObject({ code: "already_member" });
    await d.service.remove("repl://d:1");
    expect(c.origins).toEqual(["repl://c:1"]);
    await d.service.join(token);
    expect(d.origins).toEqual(["repl://a:1", "repl://d:1"]);
  });

  it("a cloned node gets its own certificate when it joins, so that members pull from it immediately", async () => {
    await b.service.join((await a.service.invite()).token);
    const copy = network.node("copy");
    Object.assign(copy, { kept: b.kept, certificate: b.certificate });
    copy.start();
    for (const node of [copy, b, copy, b]) await node.service.exchange();
    const node = b.service.isInUseElsewhere ? b : copy;
    expect(node.service.isInUseElsewhere).toBe(true);
    await node.service.join((await a.service.invite()).token);
    await node.service.exchange();
    expect(b.certificate).not.toEqual(copy.certificate);
    expect(a.applied).toContainEqual(expect.objectContaining({ origin: node.origin, type: "mutual-pull" }));
  });

  it("a join waits for approval if the invitation requires it", async () => {
    const { token } = await a.service.invite({ requiresApproval: true });
    expect(await b.service.join(token)).toMatchObject({ isWaiting: true });
    expect(a.service.waiting).toEqual(["repl://b:1"]);
    expect(a.origins).toEqual(["repl://a:1"]);
    await a.service.approve("repl://b:1");
    expect(await b.service.join(token)).toMatchObject({ isWaiting: false });
    expect(a.origins).toEqual(b.origins);
  });
});
it("a new member pulls from its inviter, even in a ring topology and after joining via an alias address", async () => {
  for (let count = 0; count < 9; count += 1) {
    const node = network.node(`n${count}`);
    network.nodes.set("repl://alias:1", a);
    const { token } = await a.service.invite({ origin: "repl://alias:1" });
    expect(await node.service.join(token)).toEqual({ inviter: "repl://a:1", isWaiting: false });
    expect(node.service.partners([]).members).toContainEqual(
      expect.objectContaining({ origin: "repl://a:1", type: "mutual-pull" }),
    );
    await node.service.askForChange(a.origin);
    // The join completes when a change from the new node has reached the inviter.
    expect(a.applied).toContainEqual(expect.objectContaining({ origin: node.origin, type: "mutual-pull" }));
  }
});
