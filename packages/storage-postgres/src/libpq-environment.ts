import { checkParameters } from "./connection-parameters.js";
import { defaultFile, variable } from "./this-machine.js";

/**
 * The libpq environment variables that supply a parameter if the URL omits it. Variables such as `PGHOST` and
 * `PGSSLMODE` are not listed, because they are read where they are used.
 */
const PARAMETERS = {
  PGSERVICE: "service",
  PGTARGETSESSIONATTRS: "target_session_attrs",
  PGLOADBALANCEHOSTS: "load_balance_hosts",
  PGGSSENCMODE: "gssencmode",
  PGREQUIRESSL: "requiressl",
  PGREQUIREPEER: "requirepeer",
  PGSSLCERTMODE: "sslcertmode",
  PGSSLNEGOTIATION: "sslnegotiation",
  PGSSLSNI: "sslsni",
  PGSSLCRL: "sslcrl",
  PGSSLCRLDIR: "sslcrldir",
  PGSSLMINPROTOCOLVERSION: "ssl_min_protocol_version",
  PGSSLMAXPROTOCOLVERSION: "ssl_max_protocol_version",
} as const;

/**
 * Adds the parameters that libpq would take from environment variables. A variable or a default file that cannot be
 * honoured causes a warning instead of an error, because it may be meant for other programs.
 */
export const withEnvironment = (given: ReadonlyMap<string, string>) => {
  const parameters = new Map(given);
  const warnings: string[] = [];
  for (const [name, parameter] of Object.entries(PARAMETERS)) {
    const value = variable(name as keyof typeof PARAMETERS);
    if (value === undefined || given.get(parameter)) continue;
    if (checkParameters(new Map([[parameter, value]])).kind === "usable") parameters.set(parameter, value);
    else
      warnings.push(
        `The environment variable ${name} is not supported with this value, and has no effect. Unset it for this node.`,
      );
  }
  // Honouring this variable could move an existing node to another server.
  if (variable("PGHOSTADDR") && !given.get("hostaddr"))
    warnings.push("The environment variable PGHOSTADDR has no effect. Put hostaddr into the PostgreSQL URL instead.");
  const revocations = defaultFile("root.crl");
  if (revocations)
    warnings.push(
      `The revocation list ${revocations} has no effect. Trust only the current CA with sslrootcert instead.`,
    );
  return { parameters, warnings };
};
