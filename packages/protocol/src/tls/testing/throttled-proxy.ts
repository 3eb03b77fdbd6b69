import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout } from "node:timers/promises";

const PIECE_MS = 10;

/** Starts a proxy to a local port that simulates a slow network link. */
export const throttledProxy = async (
  port: number,
  bytesPerSecond: number,
): Promise<{ readonly port: number; close(): void }> => {
  const sockets = new Set<Socket>();
  const server = createServer((near) => {
    const far = connect({ port, host: "127.0.0.1" });
    for (const [from, to] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(from);
      from.on("error", () => to.destroy());
      void forward(from, to, (bytesPerSecond * PIECE_MS) / 1_000);
    }
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const close = (): void => {
    server.close();
    for (const socket of sockets) socket.destroy();
  };
  return { port: (server.address() as AddressInfo).port, close };
};

const forward = async (from: Socket, to: Socket, pieceBytes: number): Promise<void> => {
  try {
    for await (const bytes of from as AsyncIterable<Buffer>) {
      for (let at = 0; at < bytes.length; at += pieceBytes) {
        to.write(bytes.subarray(at, at + pieceBytes));
        await setTimeout(PIECE_MS);
      }
    }
    to.end();
  } catch {
    to.destroy();
  }
};
