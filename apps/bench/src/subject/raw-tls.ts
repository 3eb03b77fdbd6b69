import { randomBytes } from "node:crypto";
import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { connect, createServer } from "node:tls";
import { createIdentity } from "@concordat/identity";
import { median, timeOf } from "../report/measurement.js";

const ROUND_TRIP_BYTES = 100;

/** Returns the median time in milliseconds for a plain TLS 1.3 round trip within this process. */
export const roundTrip = async (count: number): Promise<number> => {
  const { certificate, privateKeyPem } = await createIdentity({
    origin: "repl://127.0.0.1:1",
    nowMs: Date.now(),
    randomBytes,
  });
  const options = { key: privateKeyPem, cert: certificate.pem, minVersion: "TLSv1.3", sigalgs: "ed25519" } as const;
  const server = createServer(options, (peer) => void peer.pipe(peer));
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  const socket = connect({ port, host: "127.0.0.1", minVersion: "TLSv1.3", rejectUnauthorized: false });
  await once(socket, "secureConnect");
  socket.setNoDelay(true);
  const times: number[] = [];
  for (let round = 0; round < count; round += 1) {
    times.push(
      await timeOf(async () => {
        socket.write(randomBytes(ROUND_TRIP_BYTES));
        await once(socket, "data");
      }),
    );
  }
  socket.end();
  server.close();
  return median(times);
};
