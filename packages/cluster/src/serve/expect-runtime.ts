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
    `serve works on Node.js and on Deno, and this is Bun ${bun}, whose TLS ends the connections with partners: start this program by \`node\``,
  );
};
