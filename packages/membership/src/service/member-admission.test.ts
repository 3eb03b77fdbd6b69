import { describe, expect, it } from "vitest";
import { codeOf, ServiceNetwork } from "../testing/service-network.js";

describe("invitations after a restart of the inviter", () => {
  it("an open invitation keeps its options after a restart, and a used or revoked invitation stays invalid", async () => {
    const network = new ServiceNetwork();
    const hub = network.node("hub");
    const open = await hub.service.invite({ name: "shop", reads: ["all"], expectEveryMs: 5_000 });
    const [used, revoked] = [await hub.service.invite(), await hub.service.invite()];
    await network.node("b").service.join(used.token);
    hub.service.revokeInvitation(revoked.invitation.id);
    await hub.service.storeInvitations();

    hub.start();
    expect(hub.service.invitations).toEqual([open.invitation, { ...used.invitation, usedBy: "repl://b:1" }]);
    for (const { token } of [used, revoked])
      expect(await codeOf(network.node("c").service.join(token))).toMatch(/unknown, used, revoked or expired/);
    await network.caller("shop").service.join(open.token);
    expect(hub.service.member("shop")).toMatchObject({ site: { reads: ["all"] }, contact: { expectEveryMs: 5_000 } });
  });

  it("no token is issued and no node is admitted while the disk is full", async () => {
    const network = new ServiceNetwork();
    const [hub, b] = [network.node("hub"), network.node("b")];
    const { token } = await hub.service.invite();
    hub.isDiskFull = true;
    await expect(hub.service.invite()).rejects.toThrow("no space left");
    await expect(b.service.join(token)).rejects.toThrow();
    expect([hub.origins, hub.service.invitations.map(({ usedBy }) => usedBy)]).toEqual([[hub.origin], [undefined]]);
    hub.isDiskFull = false;
    await b.service.join(token);
    expect(hub.origins).toEqual([hub.origin, b.origin]);
  });

  it("an expired invitation is deleted from the disk", async () => {
    const network = new ServiceNetwork();
    const hub = network.node("hub");
    await hub.service.invite({ ttlMs: 1_000 });
    network.nowMs += 1_000;
    const { invitation } = await hub.start().invite();
    expect([...hub.invitations.keys()]).toEqual([invitation.id]);
  });
});
