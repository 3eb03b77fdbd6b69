import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";

export interface ReservedPort {
  readonly port: number;
  /** Frees the port for the program that it was reserved for. Safe to call again. */
  release(): Promise<void>;
}

/** Occupies `preferred` if that port is free, and otherwise any free port. */
export const reservePort = async (preferred: number): Promise<ReservedPort> => {
  const server = createServer((socket) => socket.destroy()).unref();
  const listen = (port: number) => once(server.listen(port, "127.0.0.1"), "listening");
  await listen(preferred).catch(() => listen(0));
  return {
    port: (server.address() as AddressInfo).port,
    release: () => new Promise((resolve) => server.close(() => resolve())),
  };
};
