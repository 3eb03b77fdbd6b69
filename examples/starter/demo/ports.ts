// Chooses the five consecutive ports of the demonstration.
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:net";

const PORT_COUNT = 5;
const USUAL_FIRST_PORTS = Array.from({ length: 20 }, (_, index) => 8080 + 10 * index);
/** The shops remember the address of headquarters, and a browser stores a till under its address. */
const PORT_FILE = "data/first-port";

export interface ReservedPorts {
  readonly firstPort: number;
  release(): Promise<unknown>;
}

/**
 * Occupies the ports, so that no other program takes one while the pages are built. A new chain gets the first free
 * range, unless `PORT` is set. An existing chain keeps its ports.
 */
export const reservePorts = async (): Promise<ReservedPorts> => {
  const fixed = process.env.PORT ?? readUsedPort();
  const candidates = fixed === undefined ? USUAL_FIRST_PORTS : [Number(fixed)];
  for (const firstPort of candidates) {
    const servers = Array.from({ length: PORT_COUNT }, () => createServer((socket) => socket.destroy()));
    const results = await Promise.allSettled(servers.map((server, index) => listen(server, firstPort + index)));
    const release = () => Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
    if (results.every(({ status }) => status === "fulfilled")) {
      mkdirSync("data", { recursive: true });
      writeFileSync(PORT_FILE, `${firstPort}\n`);
      return { firstPort, release };
    }
    await release();
  }
  const [first = 0] = candidates;
  throw new Error(
    `The ports ${first} to ${first + PORT_COUNT - 1} are not all free. Stop the program that uses them. ` +
      'To start again on other ports, delete the folder "data", and set PORT to the first of five free ports.',
  );
};

const readUsedPort = (): string | undefined => {
  if (existsSync(PORT_FILE)) return readFileSync(PORT_FILE, "utf8");
  return existsSync("data/headquarters") ? "8080" : undefined;
};

const listen = async (server: Server, port: number): Promise<unknown> =>
  once(server.listen(port, "127.0.0.1"), "listening");
