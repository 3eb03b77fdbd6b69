import type { ClientConfig } from "pg";
import { unusableAddress } from "./server-address.js";
import { defaultFile, readText, systemCertificates, variable } from "./this-machine.js";

/** The driver's TLS options, or `false` for no encryption. */
export type Encryption = Exclude<ClientConfig["ssl"], true | undefined>;

type TlsVersion = Exclude<Encryption, false>["minVersion"];

/**
 * Returns the TLS options to try, in order, so that `sslmode` behaves as it does in libpq. Unlike in libpq, the default
 * is `verify-full`. For a server on this machine it is `allow`, unless `sslrootcert` or `ssl` is set.
 *
 * Throws a `StorageError` for a combination that libpq rejects, and for a file that cannot be read.
 */
export const encryptionsToTry = (
  parameters: ReadonlyMap<string, string>,
  isThisMachine = false,
): readonly Encryption[] => {
  const given = (name: string): string | undefined =>
    parameters.get(name) || variable(`PG${name.toUpperCase()}`) || undefined;
  const file = (name: string, byDefault?: string): string | undefined => {
    const path = given(name) ?? (byDefault && defaultFile(byDefault));
    return path === undefined ? undefined : readNamed(path, name);
  };
  const isSystem = given("sslrootcert") === "system";
  const mode =
    given("sslmode") ??
    (isSystem || given("sslrootcert") ? "verify-full" : modeOfDriver(parameters)) ??
    (isThisMachine ? "allow" : "verify-full");
  if (isSystem && mode !== "verify-full")
    throw unusableAddress(`sslrootcert=system requires sslmode=verify-full, but got ${mode}`);
  if (mode === "disable") return [false];

  // `ssl=true` comes from other drivers, which use the system trust store instead of libpq's default CA file.
  const isOfDriver = given("sslmode") === undefined && parameters.has("ssl");
  const ca = isSystem ? systemCertificates() : file("sslrootcert", isOfDriver ? undefined : "root.crt");
  // Node.js would silently fall back to the authorities that it bundles, or `require` would verify nothing.
  if (ca?.length === 0)
    throw unusableAddress(
      isSystem
        ? "sslrootcert=system found no certificates on this machine. Install them, or use sslrootcert=FILE"
        : "the file for sslrootcert is empty. Put the certificate of the server's authority into it",
    );
  const sendsCertificate = parameters.get("sslcertmode") !== "disable";
  const cert = sendsCertificate && file("sslcert", "postgresql.crt");
  const key = sendsCertificate && file("sslkey", cert ? "postgresql.key" : undefined);
  const passphrase = given("sslpassword");
  const minVersion = parameters.get("ssl_min_protocol_version") as TlsVersion | undefined;
  const maxVersion = parameters.get("ssl_max_protocol_version") as TlsVersion | undefined;
  const own = {
    ...(cert && { cert }),
    ...(key && { key }),
    ...(passphrase && { passphrase }),
    ...(minVersion && { minVersion }),
    ...(maxVersion && { maxVersion }),
  };
  const unverified = { ...own, rejectUnauthorized: false };
  const verified = { ...own, ...(ca && { ca }) };
  const ofAuthority = { ...verified, checkServerIdentity: () => undefined };
  switch (mode) {
    case "allow":
      return [false, unverified];
    case "prefer":
      return [unverified, false];
    case "no-verify":
      return [unverified];
    case "require":
      return [ca ? ofAuthority : unverified];
    case "verify-ca":
      // Without a specific CA to trust, only the host name can distinguish one server from another.
      return [ca ? ofAuthority : verified];
    case "verify-full":
      return [verified];
    default:
      throw unusableAddress(`sslmode=${mode} is not a valid mode. Use require, or verify-full with sslrootcert=FILE`);
  }
};

/** Returns whether a host is loopback by its spelling. DNS is not asked, because its answer could be forged. */
export const isLoopback = (host: string): boolean => /^(localhost|127(\.\d{1,3}){1,3}|::1)$/i.test(host);

/** Derives an `sslmode` from the `ssl` parameter that other drivers accept, or from libpq's deprecated `requiressl`. */
const modeOfDriver = (parameters: ReadonlyMap<string, string>): string | undefined => {
  const ssl = parameters.get("ssl");
  if (ssl !== undefined && ssl !== "0" && ssl !== "false") return "verify-full";
  if (parameters.get("requiressl") === "1") return "require";
  return ssl === undefined ? undefined : "disable";
};

const readNamed = (path: string, name: string): string => {
  try {
    return readText(path);
  } catch (error) {
    throw unusableAddress(`cannot read the file for ${name} (${(error as Error).message})`);
  }
};
