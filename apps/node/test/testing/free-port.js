// This file is JavaScript, because the installation tests import it without a compiler.
import { createServer } from "node:net";

/** The test ports are below the system's ephemeral range. Each vitest worker has its own block. */
const FIRST_PORT = 10_000;
const PORTS_PER_WORKER = 5_000;
const WORKERS = 4;

const worker = Number(process.env.VITEST_POOL_ID ?? 0) % WORKERS;
let next = Math.floor(Math.random() * PORTS_PER_WORKER);

/** Returns a free loopback port. The port is not handed out again for a while, so the test has time to bind it. */
export const freePort = async () => {
  for (let tried = 0; tried < PORTS_PER_WORKER; tried += 1) {
    next = (next + 1) % PORTS_PER_WORKER;
    const port = FIRST_PORT + worker * PORTS_PER_WORKER + next;
    if (await isFree(port)) return port;
  }
  throw new Error("No free port is available.");
};

export const isFree = (port) =>
  new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
