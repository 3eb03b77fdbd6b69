import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import type { InviteOptions } from "@concordat/membership";
import { openReplica, type Replica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished, vi } from "vitest";
import { serve } from "./serve-replica.js";

const SHOP: InviteOptions = { name: "shop", reads: ["all", "shop"], writes: ["shop"] };

/** This timeout is much shorter than the 90 s after which a dead connection times out. */
const PROMPTLY = { timeoutMs: 25_000 };

const listening = async (server: Server): Promise<number> => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
};

/** Starts a hub behind a router that records its connections, and joins an outbound-only node through the router. */
const joinedThroughRouter = async (invitation: InviteOptions) => {
  const folder = mkdtempSync(join(tmpdir(), "concordat-serve-"));
  const probe = createServer();
  const port = await listening(probe);
  const connections: { readonly inner: Socket; readonly outer: Socket }[] = [];
  const router = createServer({ noDelay: true }, (inner) => {
    const outer = connect({ port, host: "127.0.0.1", noDelay: true }).on("error", () => inner.destroy());
    inner.on("error", () => undefined);
    inner.pipe(outer).pipe(inner);
    connections.push({ inner, outer });
  });
  const routerOrigin = `repl://127.0.0.1:${await listening(router)}`;
  await once(probe.close(), "close");
  const [hub, node] = [
    await openReplica({ storage: memoryStorage() }),
    await openReplica({ storage: memoryStorage() }),
  ];
  onTestFinished(async () => {
    vi.useRealTimers();
    router.close();
    for (const { inner, outer } of connections) for (const socket of [inner, outer]) socket.destroy();
    await Promise.all([hub.close(), node.close()]);
    rmSync(folder, { recursive: true });
  });
  const served = await serve(hub, {
    directory: join(folder, "hub"),
    origin: routerOrigin,
    bindAddress: `127.0.0.1:${port}`,
  });
  const link = await serve(node, { directory: join(folder, "node") });
  await link.members.join(await served.members.invite(invitation));
  return { hub, node, served, link, connections };
};

const arrives = async (from: Replica, to: Replica, attributes: Record<string, string>): Promise<void> => {
  await from.create(attributes);
  expect(await to.waitFor(from.token(), PROMPTLY)).toEqual({ kind: "seen" });
};

/** Advances the fake timers in small steps, and lets network I/O run between the steps. */
const passSeconds = async (seconds: number): Promise<void> => {
  for (let step = 0; step < 2 * seconds; step += 1) {
    await vi.advanceTimersByTimeAsync(500);
    for (let turn = 0; turn < 20; turn += 1) await setImmediate();
  }
};

const useFastTimers = (): void =>
  void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"], shouldAdvanceTime: true });

it.each([
  ["a laptop", { name: "laptop" }],
  ["a site", SHOP],
])(
  "writes from %s arrive promptly after it moves to another network",
  async (_, invitation) => {
    const { hub, node, connections } = await joinedThroughRouter(invitation);
    await arrives(node, hub, { title: "at home" });
    await arrives(hub, node, { area: "all" });

    // The node's connections are reset, but the hub is not notified.
    for (const { inner, outer } of connections) {
      inner.unpipe(outer);
      outer.unpipe(inner).resume();
      if (!inner.destroyed) inner.resetAndDestroy();
    }
    await arrives(node, hub, { title: "on the train" });
    await arrives(hub, node, { area: "all" });
  },
  60_000,
);

it("an idle site opens no connections, and still learns of its removal in the next membership exchange", async () => {
  useFastTimers();
  const { hub, node, served, link, connections } = await joinedThroughRouter(SHOP);
  await passSeconds(40);
  const before = connections.length;
  await hub.create({ area: "north" });
  await passSeconds(120);
  // If the site reconnected in every round, there would be twelve connections. A few connections are expected, because
  // the hub connects to its own origin to detect clones, and retries if the fake timers make that attempt time out.
  expect(connections.length - before).toBeLessThan(4);
  expect(await node.waitFor(hub.token(), PROMPTLY)).toEqual({ kind: "seen" });

  await served.members.remove("shop");
  await passSeconds(15);
  await vi.waitFor(() => expect(link.members.list().some(({ isSelf }) => isSelf)).toBe(false));
}, 60_000);

it("a closed site opens no connection, even if setPartners() is called afterwards", async () => {
  const { hub, node, link, connections } = await joinedThroughRouter(SHOP);
  await node.close();
  await hub.close();
  const before = connections.length;
  await expect(link.setPartners([])).rejects.toMatchObject({ code: "closed" });
  useFastTimers();
  await passSeconds(5);
  expect(connections).toHaveLength(before);
}, 60_000);
