import { once } from "node:events";
import { createServer } from "node:http";

export const OUTAGES = ["refused", "502", "silent"] as const;

/** Runs `work` while the port of a stopped server fails in the given way. */
export const duringOutage = async (
  port: number,
  outage: (typeof OUTAGES)[number],
  work: () => Promise<void>,
): Promise<void> => {
  if (outage === "refused") return work();
  const server = createServer((_, response) => outage === "502" && response.writeHead(502).end("Bad Gateway"));
  await once(server.listen(port, "127.0.0.1"), "listening");
  await work().finally(() => new Promise((resolve) => server.close(resolve).closeAllConnections()));
};
