import { StorageError } from "@concordat/storage";
import type pg from "pg";
import { unusableAddress } from "./server-address.js";
import { variable } from "./this-machine.js";

/** The requirements that `require_auth` and `channel_binding` place on a server. */
export interface AuthenticationPolicy {
  /**
   * The methods that the server may use. The method "none" allows the server to accept the client without
   * authentication.
   */
  readonly methods: readonly string[];
  readonly channelBinding: "disable" | "prefer" | "require";
}

const SCRAM = "scram-sha-256";
const METHODS = ["password", "md5", "gss", "sspi", SCRAM, "oauth", "none"];

/** Reads the policy from the parameters or from libpq's variables. Throws a `StorageError` for an invalid value. */
export const authenticationPolicy = (parameters: ReadonlyMap<string, string>): AuthenticationPolicy => {
  const channelBinding = parameters.get("channel_binding") || variable("PGCHANNELBINDING") || "disable";
  if (channelBinding !== "disable" && channelBinding !== "prefer" && channelBinding !== "require")
    throw unusableAddress(`channel_binding=${channelBinding} is not valid. Use require, prefer or disable`);
  return { channelBinding, methods: allowedMethods(parameters.get("require_auth") || variable("PGREQUIREAUTH")) };
};

const allowedMethods = (list: string | undefined): readonly string[] => {
  if (list === undefined) return METHODS;
  const listed = list.split(",");
  if (listed.every((name) => METHODS.includes(name))) return listed;
  if (listed.every((name) => name.startsWith("!") && METHODS.includes(name.slice(1))))
    return METHODS.filter((name) => !listed.includes(`!${name}`));
  throw unusableAddress(
    `require_auth=${list} is not valid. List either allowed methods, such as ${SCRAM}, or forbidden ones, such as !password`,
  );
};

/**
 * Connects a client, and rejects with a `StorageError` if the server does not authenticate as the policy requires. The
 * driver has no such check: it answers whichever request the server makes, even a request for the cleartext password.
 */
export const connectWithPolicy = async (client: pg.Client, policy: AuthenticationPolicy): Promise<void> => {
  const { connection } = client;
  let violation: StorageError | undefined;
  let isRequested = false;
  let isScramUnfinished = false;
  const onRequest = (method: string, offersBinding = false): void => {
    isRequested = true;
    isScramUnfinished ||= method === SCRAM;
    violation ??= violationOf(policy, method, offersBinding);
    // These listeners run before the driver's own listeners, so the socket is closed before the driver can send the
    // password.
    if (violation !== undefined) connection.stream.destroy();
  };
  connection.prependListener("authenticationCleartextPassword", () => onRequest("password"));
  connection.prependListener("authenticationMD5Password", () => onRequest("md5"));
  connection.prependListener("authenticationSASL", ({ mechanisms }: { readonly mechanisms: readonly string[] }) =>
    onRequest(SCRAM, mechanisms.includes("SCRAM-SHA-256-PLUS")),
  );
  // The driver verifies the server's signature in this message, but does not notice if the server omits the message.
  connection.prependListener("authenticationSASLFinal", () => {
    isScramUnfinished = false;
  });
  await client.connect().catch((error: unknown) => {
    throw violation ?? error;
  });
  if (!isRequested) violation ??= violationOf(policy, "none", false);
  if (isScramUnfinished) violation ??= rejected("did not prove that it knows the password");
  if (violation !== undefined) throw violation;
};

const violationOf = (
  policy: AuthenticationPolicy,
  method: string,
  offersBinding: boolean,
): StorageError | undefined => {
  const did = method === "none" ? "did not ask for authentication" : `asked for ${method} authentication`;
  if (!policy.methods.includes(method)) return rejected(`${did}, which require_auth does not allow`);
  if (policy.channelBinding === "require" && !offersBinding)
    return rejected(`${did}, but channel_binding=require needs SCRAM with channel binding`);
  return undefined;
};

const rejected = (what: string): StorageError =>
  new StorageError(
    "store_io",
    `The PostgreSQL server ${what}. Check that the URL names the right server, and check the method in its pg_hba.conf.`,
  );
