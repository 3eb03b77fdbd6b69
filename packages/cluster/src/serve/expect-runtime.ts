import { ReplicaError } from "@concordat/replica";

/**
 * Node.js and Deno do what `serve` needs of TLS. Bun ends the connections of partners in the handshake.
 *
 * @throws ReplicaError `invalid_argument`
 */
export const expectRuntime = ({ bun }: Readonly<Record<string, string | undefined>>): void => {
  if (bun === undefined) return;
  throw new ReplicaError(
    "invalid_argument",
    `serve works on Node.js and on Deno, and this is Bun ${bun}, whose TLS ends the connections with partners: start this program by \`node\``,
  );
};
