import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { type Clock, systemClock } from "@concordat/replica";
import { sized } from "../sized.js";

type Route = (request: Request) => Promise<Response>;

const RETURNING_CLIENTS = sized(1_000, 3);

/** Calls a route directly, and returns the size of the response. The body is a request that a real client has sent. */
const replay = async (route: Route, user: string, body: string): Promise<number> => {
  const headers = { "content-type": "application/json", "accept-encoding": "gzip" };
  const init = { method: "POST", headers, body: JSON.stringify({ ...JSON.parse(body), user }) };
  const response = await route(new Request(`http://localhost/sync?${user}`, init));
  if (!response.ok) throw new Error(`The route answered with ${await response.text()}`);
  return (await response.arrayBuffer()).byteLength;
};

/** Measures the memory that a new route holds after serving `bodies`, once its periodic cleanup has run. */
export const measureBytesAtRest = async (
  createRoute: (clock: Clock) => Route,
  user: string,
  bodies: readonly string[],
): Promise<number> => {
  setFlagsFromString("--expose-gc");
  const collectGarbage: () => void = runInNewContext("gc");
  const sleepers: (() => void)[] = [];
  const usedBytes = async (): Promise<number> => {
    for (const wake of sleepers.splice(0)) wake();
    for (const _round of [1, 2, 3]) await setImmediate().then(() => collectGarbage());
    const { arrayBuffers, heapUsed } = process.memoryUsage();
    return arrayBuffers + heapUsed;
  };
  const before = await usedBytes();
  const route = createRoute({ ...systemClock, sleep: () => new Promise((wake) => sleepers.push(wake)) });
  for (const body of bodies) await replay(route, user, body);
  return (await usedBytes()) - before;
};

/** Measures the cost for a new route when many users in one area send the same requests at once. */
export const measureReturning = async (route: Route, area: string, bodies: readonly string[]): Promise<string> => {
  const before = process.cpuUsage();
  const sync = async (user: string): Promise<number> => {
    let bytes = 0;
    for (const body of bodies) bytes += body.length + (await replay(route, user, body));
    return bytes;
  };
  const sizes = await Promise.all(Array.from({ length: RETURNING_CLIENTS }, (_, at) => sync(`${area}-${at}`)));
  const { system, user } = process.cpuUsage(before);
  const megabytes = sizes.reduce((sum, bytes) => sum + bytes, 0) / 1e6;
  return `${megabytes.toFixed(0)} MB, and ${((system + user) / 1e6).toFixed(1)} s of CPU time`;
};
