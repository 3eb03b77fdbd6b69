import { onTestFinished } from "vitest";
import { freePort } from "./free-port.js";
import type { TestNode } from "./node.js";
import { TcpProxy } from "./tcp-proxy.js";

/** Moves the listener of a stopped node behind a proxy, which starts without any limit. */
export const behindPoorLink = async (node: TestNode): Promise<TcpProxy> => {
  const port = await freePort();
  const bindAddress = new RegExp(`^bindaddress = ".*:${node.port}"`, "m");
  await node.editConfig((text) => text.replace(bindAddress, `bindaddress = "127.0.0.1:${port}"`));
  return startPoorLink(node.port, port);
};

/** Relays connections between two loopback ports until the test ends. If `fromPort` is 0, the system chooses it. */
export const startPoorLink = async (fromPort: number, toPort: number): Promise<TcpProxy> => {
  const proxy = await TcpProxy.to(toPort, fromPort);
  onTestFinished(() => proxy.close());
  return proxy;
};
