import { lookup } from "node:dns/promises";
import { createServer, type Server } from "node:net";
import { isCaller, type ReplicationConfig } from "@concordat/config";
import { doing, oneWay } from "@concordat/http-api/json";
import { codeOf, formatAddress, forShell } from "@concordat/system";
import { takeReservedPort } from "@concordat/system/internal";
import { type Found, found, RESTART } from "./finding.js";

export const originFindings = async ({ origin }: ReplicationConfig): Promise<Found[]> => {
  if (isCaller(origin)) return [];
  try {
    await lookup(origin.host);
    return [];
  } catch (error) {
    const message = `This node's origin ${origin.text} does not resolve (${codeOf(error)}).`;
    const words =
      "add a DNS record for the host name, or correct origin in server.toml and in the partners' configurations";
    return [found("origin-not-resolved", origin.text, message, oneWay(doing("edit-configuration", words), RESTART))];
  }
};

/** Checks that a listener's address can be bound. Call this only while the daemon is stopped. */
export const listenFindings = async (
  { bindAddress }: Pick<ReplicationConfig, "bindAddress">,
  section: "replication" | "sync",
): Promise<Found[]> => {
  const code = await listenError(bindAddress);
  if (code === undefined) return [];
  const address = formatAddress(bindAddress);
  const words = `set bindaddress in [${section}] to a free address of this machine`;
  if (code !== "EADDRINUSE") {
    const remedy = oneWay(doing("edit-configuration", words));
    return [found("bind-unavailable", address, `Cannot listen on ${address} on this machine (${code}).`, remedy)];
  }
  const { port } = bindAddress;
  const search = forShell({
    posix: `ss -ltnp sport = :${port} on Linux, or lsof -nP -iTCP:${port} -sTCP:LISTEN on macOS`,
    powershell: `Get-NetTCPConnection -LocalPort ${port}`,
  });
  const remedy = [
    {
      when: "if the other process is not needed",
      steps: [doing("replace-program", `stop it (find it with ${search})`)],
    },
    {
      when: "otherwise",
      steps: [doing("edit-configuration", section === "sync" ? words : `${words}, and change origin to match`)],
    },
  ];
  return [found("port-taken", address, `Another process is listening on ${address}.`, remedy)];
};

const listenError = (address: { readonly host: string; readonly port: number }): Promise<string | undefined> =>
  new Promise<undefined>((resolve, reject) => {
    const close = (server: Server): void => void server.close(() => resolve(undefined));
    const reserved = takeReservedPort(address);
    if (reserved) return close(reserved);
    const server = createServer().once("error", reject);
    server.listen(address, () => close(server));
  }).catch((error: unknown) => codeOf(error) ?? "unknown");
