import type { ApiConfig, Config } from "@concordat/config";
import { networkDiskOf } from "../database/node-storage.js";
import type { ConfigCaution } from "./config-caution.js";

/** Checks the environment of a node with a valid configuration, without changing anything. */
export const configCautions = async (config: Config): Promise<readonly ConfigCaution[]> => {
  const { api, sync } = config;
  const looks = [
    remoteDatabase(config),
    ignoredParameters(config),
    ...[api, sync].flatMap((listener) => (listener ? [shortChain(listener), openKey(listener)] : [])),
    sync && import("./sync-cautions.js").then(({ syncCautions }) => syncCautions(sync, config)),
  ];
  return (await Promise.all(looks)).flatMap((caution) => caution ?? []);
};

/**
 * Warns if the database server could not be checked. This is not an error, because the server may be reachable only
 * from the machine where the node will run.
 */
export const unaskedServer = async ({ storage }: Config): Promise<readonly ConfigCaution[]> => {
  if (storage.type !== "postgres") return [];
  const { probePostgres } = await import("@concordat/storage-postgres");
  const found = await probePostgres(storage.url);
  return found.kind === "unclear" ? [{ about: "storage.url", message: found.message }] : [];
};

const ignoredParameters = async ({ storage }: Config): Promise<readonly ConfigCaution[]> => {
  if (storage.type !== "postgres") return [];
  const { postgresStorage } = await import("@concordat/storage-postgres");
  const cautions: ConfigCaution[] = [];
  // Creating the storage only parses the URL. It does not connect.
  postgresStorage(storage.url, { onWarning: (message) => cautions.push({ about: "storage.url", message }) });
  return cautions;
};

const remoteDatabase = async (config: Config): Promise<ConfigCaution | undefined> => {
  const [{ dbPath }, kind] = [config, await networkDiskOf(config)];
  return kind === undefined ? undefined : { about: dbPath, message: onNetworkDisk(dbPath, kind) };
};

/**
 * Formats the warning for a database on a network file system.
 *
 * @param kind the file system type, such as NFS
 */
export const onNetworkDisk = (dbPath: string, kind: string): string =>
  `${dbPath} is on a network file system (${kind}), where unreliable locks and memory mapping will corrupt the database. Set db_path to a local disk.`;

const shortChain = async ({ tls }: ApiConfig): Promise<ConfigCaution | undefined> => {
  if (tls === undefined) return undefined;
  const { readApiTls } = await import("../listeners/api-tls.js");
  const { missingIssuer } = await import("../listeners/missing-issuer.js");
  const found = await readApiTls({ tls }).catch(() => undefined);
  const issuer = found && (await missingIssuer(found.cert));
  if (issuer === undefined) return undefined;
  const { certificateFile: file } = tls;
  const message = `${file} lacks the certificate of its issuer (${issuer}), so clients that do not already trust that issuer cannot connect. Set tls_cert to a file with the full chain, such as certbot's fullchain.pem.`;
  return { about: file, message };
};

const openKey = async ({ tls }: ApiConfig): Promise<ConfigCaution | undefined> => {
  if (tls === undefined) return undefined;
  const { isOpenToAll } = await import("../listeners/api-tls.js");
  const { keyFile: file } = tls;
  if (!(await isOpenToAll(file))) return undefined;
  const message = `The private key ${file} is readable by every user of this machine. Unless this is a single-user container, run chmod o= on it as its owner.`;
  return { about: file, message };
};
