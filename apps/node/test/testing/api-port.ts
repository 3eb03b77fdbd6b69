import { freePort } from "./free-port.js";
import { fetchOnce } from "./http.js";
import type { TestNode } from "./node.js";

/** Sends a request with the given token to a node, and returns the HTTP status. */
export type StatusWith = (token: string, path?: string) => Promise<number>;

/**
 * Configures a stopped node to serve the data API on a TCP port. Returns a function that sends a request to that port,
 * by default for `/metrics`.
 */
export const withApiPort = async (node: TestNode): Promise<StatusWith> => {
  const port = await freePort();
  await node.editConfig((text) => `bindaddress = "127.0.0.1:${port}"\n${text}`);
  return async (token, path = "/metrics") =>
    (await fetchOnce({ port, path, headers: { authorization: `Bearer ${token}` } })).status;
};
