import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { setTimeout } from "node:timers/promises";
import { onTestFinished } from "vitest";
import { freePort } from "./free-port.js";
import type { TestNode } from "./node.js";

/** The properties of a simulated link. A change also applies to open connections. */
export interface PoorLink {
  /** The rate that all connections share, in each direction. */
  bytesPerSecond: number;
  /** A connection ends once it has carried this many bytes in one direction. */
  breaksAfterBytes: number;
  carriedBytes: number;
}

const PACKET_BYTES = 1_400;

/** Moves the listener of a stopped node behind a relay, which starts without any limit. */
export const behindPoorLink = async (node: TestNode): Promise<PoorLink> => {
  const port = await freePort();
  const bindAddress = new RegExp(`^bindaddress = ".*:${node.port}"`, "m");
  await node.editConfig((text) => text.replace(bindAddress, `bindaddress = "127.0.0.1:${port}"`));
  return startPoorLink(node.port, port);
};

/** Relays connections between two loopback ports until the test ends. */
export const startPoorLink = async (fromPort: number, toPort: number): Promise<PoorLink> => {
  const link = {
    bytesPerSecond: Number.POSITIVE_INFINITY,
    breaksAfterBytes: Number.POSITIVE_INFINITY,
    carriedBytes: 0,
  };
  const [upload, download] = [directionOf(link), directionOf(link)];
  const relay = createServer((near) => {
    const far = connect(toPort, "127.0.0.1");
    for (const socket of [near, far]) socket.on("error", () => undefined);
    void upload(near, far)
      .catch(() => undefined)
      .finally(() => far.end());
    void download(far, near)
      .catch(() => undefined)
      .finally(() => near.end());
  });
  await once(relay.listen(fromPort, "127.0.0.1"), "listening");
  onTestFinished(() => void relay.close());
  return link;
};

const directionOf = (link: PoorLink): ((from: Socket, to: Socket) => Promise<void>) => {
  let freeAtMs = 0;
  return async (from, to) => {
    let carried = 0;
    for await (const bytes of from as AsyncIterable<Buffer>)
      for (let at = 0; at < bytes.length; at += PACKET_BYTES) {
        const packet = bytes.subarray(at, at + PACKET_BYTES);
        const nowMs = performance.now();
        freeAtMs = Math.max(freeAtMs, nowMs) + (1_000 * packet.length) / link.bytesPerSecond;
        if (freeAtMs > nowMs) await setTimeout(freeAtMs - nowMs);
        carried += packet.length;
        if (carried > link.breaksAfterBytes || to.destroyed) return;
        link.carriedBytes += packet.length;
        to.write(packet);
      }
  };
};
