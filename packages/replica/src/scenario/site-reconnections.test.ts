import { expect, onTestFinished, test, vi } from "vitest";
import { memberLinksOf } from "../internals/link-access.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { linkState } from "../testing/links.js";
import { rightsOf } from "../testing/sites.js";
import { closeAll, dial, partner, testNode } from "../testing/test-topology.js";

test("a site whose hub has not pulled yet asks for a new hello once per heartbeat", async () => {
  const [hub, site] = [await testNode("hub"), await testNode("north")];
  onTestFinished(() => closeAll([hub, site]));
  await hub.replica.create({ area: "all" });
  memberLinksOf(hub.replica).attach({ tell: () => new Uint8Array(16), hear: () => undefined });
  const hear = vi.fn();
  memberLinksOf(site.replica).attach({ tell: () => undefined, hear });
  hub.replica.setPartners([partner(hub, site, { type: "allow-pull", site: rightsOf(site) })]);
  const connect = vi.fn(async () => dial(site, hub));
  site.replica.setPartners([partner(site, hub, { automaticRefresh: true, connect })]);
  await vi.waitFor(() => {
    expect(linkState(site, hub)).toBe("in-sync");
    expect(hear).toHaveBeenCalledWith(expect.anything(), expect.any(Uint8Array));
  });
  const countConnections = async (ms: number): Promise<number> => {
    connect.mockClear();
    for (const { clock } of [hub, site]) clock.advance(ms);
    for (let turn = 0; turn < 50; turn += 1) await new Promise(setImmediate);
    return connect.mock.calls.length;
  };

  expect(await countConnections(0)).toBe(0);
  expect(await countConnections(REPLICA_LIMITS.subscribeHeartbeatMs)).toBe(1);
});
