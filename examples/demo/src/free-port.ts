import { createServer } from "node:net";

/** Returns `preferred` if it is free, otherwise any free port. */
export const freePort = (preferred: number): Promise<number> =>
  new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", () =>
      preferred === 0 ? reject(new Error("No free port is available.")) : resolve(freePort(0)),
    );
    server.listen(preferred, "127.0.0.1", () => {
      const address = server.address();
      const port = typeof address === "object" && address ? address.port : preferred;
      server.close(() => resolve(port));
    });
  });
