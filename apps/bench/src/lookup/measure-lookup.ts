import { Agent, get, type IncomingMessage } from "node:http";
import { text as textOf } from "node:stream/consumers";
import { median } from "../report/measurement.js";
import { markdownTable } from "../report/table.js";
import { sampleUuid } from "../sample/sample-entries.js";
import { endSubjects, startSubject } from "../subject/start-subject.js";
import { temporaryDirectory } from "../subject/temporary-directory.js";
import { text } from "../workload/workload.js";

const ROUTES: readonly { readonly what: string; pathOf(at: number): string }[] = [
  { what: "By UUID", pathOf: (at) => `/v1/entries/${sampleUuid(at)}` },
  {
    what: "By a unique value",
    pathOf: (at) =>
      `/v1/entries?${new URLSearchParams({ kind: "customer", filter: `email eq "customer-${at}@example.com"` })}`,
  },
];

const CONNECTIONS = 16;
const WARM_UP_ROUNDS = 10;
const ROUNDS = 5;
/** A prime stride makes the requests visit all entries in a scattered order. */
const STRIDE = 7_919;

/** A server in its own process. */
interface Server {
  readonly name: string;
  readonly size: number;
  readonly port: number;
  processorMs(): Promise<number>;
}

/**
 * Compares the server's CPU time for a lookup over HTTP with that of a bare Hono handler, which sends the same JSON.
 * Returns a Markdown table.
 *
 * @param requests The number of requests per round.
 */
export const measureLookup = async (sizes: readonly number[], requests: number): Promise<string> => {
  const databases = sizes.map((size) => ({ size, directory: temporaryDirectory("lookup") }));
  const paths = ROUTES.map(({ pathOf }) => pathOf(0));
  let bodies: readonly object[] = [];
  for (const { directory, size } of databases)
    bodies = await startSubject("lookup").fill(directory, size, paths).finally(endSubjects);
  const rows: string[][] = [];
  // Each route gets new processes, so that its first round is cold.
  for (const [at, { what, pathOf }] of ROUTES.entries()) {
    try {
      const bare = startSubject("lookup");
      const port = await bare.serveBare(bodies[at] ?? {});
      const servers: Server[] = [{ name: "Bare Hono", size: 1, port, processorMs: bare.processorMs }];
      for (const { directory, size } of databases) {
        const { processorMs, serveCustomers } = startSubject("lookup");
        const name = `Concordat, ${text(size)} entries`;
        servers.push({ name, size, port: await serveCustomers(directory), processorMs });
      }
      const times = await timesOf(servers, pathOf, requests);
      const cellsOf = (ms: number, phase: number): string[] => [
        `${ms.toFixed(3)} ms`,
        `${(ms / (times[0]?.[phase] ?? 1)).toFixed(1)} ×`,
      ];
      rows.push(...servers.map(({ name }, server) => [what, name, ...(times[server] ?? []).flatMap(cellsOf)]));
    } finally {
      await endSubjects();
    }
  }
  const [cold, warm] = [`Cold: the first ${text(requests)}`, `Warm: after ${text(WARM_UP_ROUNDS * requests)}`];
  return markdownTable(["Lookup", "Server", cold, "Ratio", warm, "Ratio"], rows);
};

/** Returns each server's CPU time per request in milliseconds, in its first round and when it is warm. */
const timesOf = async (
  servers: readonly Server[],
  pathOf: (at: number) => string,
  requests: number,
): Promise<readonly (readonly [cold: number, warm: number])[]> => {
  const times = servers.map((): number[] => []);
  // Alternate between the servers, so that background load affects them equally.
  for (let round = 0; round < WARM_UP_ROUNDS + ROUNDS; round += 1)
    for (const [at, { port, processorMs, size }] of servers.entries()) {
      const paths = Array.from({ length: requests }, (_, index) =>
        pathOf(((round * requests + index) * STRIDE) % size),
      );
      const beforeMs = await processorMs();
      await requestAll(port, paths);
      times[at]?.push(((await processorMs()) - beforeMs) / requests);
    }
  return times.map((rounds) => [rounds[0] ?? 0, median(rounds.slice(WARM_UP_ROUNDS))]);
};

/** Requests `paths` over concurrent keep-alive connections. Throws unless each response contains a customer. */
const requestAll = async (port: number, paths: readonly string[]): Promise<void> => {
  const agent = new Agent({ keepAlive: true });
  const remaining = paths.values();
  const requestInTurn = async (): Promise<void> => {
    for (const path of remaining) {
      const response = await new Promise<IncomingMessage>((resolve, reject) => {
        get({ agent, host: "127.0.0.1", port, path }, resolve).on("error", reject);
      });
      const body = await textOf(response);
      if (response.statusCode !== 200 || !body.includes("@example.com"))
        throw new Error(`GET ${path} returned no customer, but status ${response.statusCode}: ${body}`);
    }
  };
  await Promise.all(Array.from({ length: CONNECTIONS }, requestInTurn)).finally(() => agent.destroy());
};
