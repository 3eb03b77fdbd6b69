import { lookup } from "node:dns/promises";
import { createServer } from "node:net";
import { isCaller, type ReplicationConfig } from "@concordat/config";
import { doing, oneWay } from "@concordat/http-api/json";
import { codeOf, formatAddress } from "@concordat/system";
import { type Found, found, RESTART } from "./finding.js";

export const originFindings = async ({ origin }: ReplicationConfig): Promise<Found[]> => {
  if (isCaller(origin)) return [];
  try {
    await lookup(origin.host);
    return [];
  } catch (error) {
    const message = `this node's own origin, ${origin.text}, does not resolve (${codeOf(error)})`;
    const words =
      "correct origin in server.toml, or give the name an address; after a change of origin partners have to name the new one";
    return [found("origin-not-resolved", origin.text, message, oneWay(doing("edit-configuration", words), RESTART))];
  }
};

/** Checks that the replication address can be bound. Call this only while the daemon is stopped. */
export const listenFindings = async ({ bindAddress }: ReplicationConfig): Promise<Found[]> => {
  const code = await listenError(bindAddress);
  if (code === undefined) return [];
  const address = formatAddress(bindAddress);
  const words = "set bindaddress in [replication] to an address of this machine that is free";
  if (code !== "EADDRINUSE") {
    const remedy = oneWay(doing("edit-configuration", words));
    return [found("bind-unavailable", address, `nobody can listen on ${address} here (${code})`, remedy)];
  }
  const remedy = [
    { when: "if it may go", steps: [doing("replace-program", `stop it: ss -ltnp sport = :${bindAddress.port}`)] },
    { when: "if not", steps: [doing("edit-configuration", `${words}, and the origin with it`)] },
  ];
  return [found("port-taken", address, `another program listens on ${address}`, remedy)];
};

const listenError = (address: { readonly host: string; readonly port: number }): Promise<string | undefined> =>
  new Promise((resolve) => {
    const server = createServer();
    server.once("error", (error) => resolve(codeOf(error) ?? "unknown"));
    server.listen(address, () => server.close(() => resolve(undefined)));
  });
