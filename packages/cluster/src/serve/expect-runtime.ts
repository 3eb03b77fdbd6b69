import { ReplicaError } from "@concordat/replica";

/**
 * Checks that the runtime has the TLS features that `serve` needs. Node.js and Deno do, but Bun drops partners'
 * connections during the handshake.
 *
 * @throws ReplicaError with the code `invalid_argument`
 */
export const expectRuntime = ({ bun }: Readonly<Record<string, string | undefined>>): void => {
  if (bun === undefined) return;
  throw new ReplicaError(
    "invalid_argument",
    `serve() does not work on Bun ${bun}, whose TLS implementation drops connections with partners. Run this application with Node.js or Deno.`,
  );
};
