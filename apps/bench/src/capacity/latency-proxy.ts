import { once } from "node:events";
import { type AddressInfo, connect, createServer } from "node:net";

/* A TCP proxy that adds a latency to each round trip, by delaying the requests. It runs in its own process. */

/** Timers are accurate only to a millisecond, so the proxy blocks in steps of this length instead. */
const STEP_MS = 0.25;

const never = new Int32Array(new SharedArrayBuffer(4));
const delayed: { readonly dueAtMs: number; send(): void }[] = [];
let latencyMs = 0;

/** Forwards a free loopback port to the loopback port `target`, and returns the free port. */
export const listen = async (target: number): Promise<number> => {
  const server = createServer({ noDelay: true }, (client) => {
    const upstream = connect({ host: "127.0.0.1", port: target, noDelay: true });
    upstream.on("error", () => client.destroy()).pipe(client);
    client.on("data", (bytes) => delay(() => upstream.write(bytes)));
    client.on("error", () => client.destroy()).on("close", () => delay(() => upstream.end()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as AddressInfo).port;
};

export const setLatency = (ms: number): void => {
  latencyMs = ms;
};

const delay = (send: () => void): void => {
  delayed.push({ dueAtMs: performance.now() + latencyMs, send });
  if (delayed.length === 1) sendDue();
};

const sendDue = (): void => {
  while (delayed[0] !== undefined && delayed[0].dueAtMs <= performance.now()) delayed.shift()?.send();
  if (delayed[0] === undefined) return;
  Atomics.wait(never, 0, 0, Math.min(delayed[0].dueAtMs - performance.now(), STEP_MS));
  setImmediate(sendDue);
};
