import { type Origin, type PartnerConfig, parseCallerName, parseOrigin } from "@concordat/config";
import { readCertificate } from "@concordat/identity";
import { type PartnerType, ReplicaError } from "@concordat/replica";
import { expectOptions, type OptionChecks, PARSED_STRING } from "./option-checks.js";

/** A manually configured partner, which is either an application that calls `serve` or a daemon. */
export interface ServedPartner {
  /** The partner's address, as `repl://host:port`. */
  readonly origin: string;
  /**
   * The partner's `certificate` from `serve`, or the output of `concordat show-replication-certificate`. Pass two
   * certificates during a manual renewal.
   */
  readonly certificate: string | readonly string[];
  /** The direction of replication. Defaults to `mutual-pull`, in which each node pulls from the other. */
  readonly type?: PartnerType | undefined;
  /**
   * Whether to refresh from this partner automatically when nothing else can repair the link, for example when the
   * replica is new. Defaults to false.
   */
  readonly automaticRefresh?: boolean | undefined;
  /** The bandwidth limit for this partner, in bytes per second for each direction. Unlimited by default. */
  readonly bandwidthMax?: number | undefined;
}

const TYPES: readonly unknown[] = ["mutual-pull", "pull", "allow-pull"] satisfies PartnerType[];

const PARTNER_CHECKS: OptionChecks<ServedPartner> = {
  origin: PARSED_STRING,
  certificate: PARSED_STRING,
  type: { takes: `one of ${TYPES.map((type) => `"${type}"`).join(", ")}`, accepts: (value) => TYPES.includes(value) },
  // Truthy values such as `1` are accepted, because applications pass them on purpose. A string such as "false" is
  // rejected, because it would be treated as true.
  automaticRefresh: {
    takes: "true or false",
    accepts: (value) => typeof value !== "string" || !/^(false|0|no|off)$/i.test(value),
  },
  bandwidthMax: { takes: "a number", accepts: (value) => typeof value === "number", isParsed: true },
};

/** The lowest allowed limit, 256 kbit/s, is the same as in `server.toml`. */
const BYTES_PER_SECOND_MIN = 32_000;

/** Parses an origin. Throws a `ReplicaError` with the code `invalid_argument`, using `place` to name the option. */
export const originOf = (text: string, place: string): Origin => {
  const parsed = parseOrigin(text);
  if (parsed.ok) return parsed.origin;
  const suggestion = parsed.suggestion === undefined ? "" : ` Did you mean ${parsed.suggestion}?`;
  throw invalid(`Invalid ${place} ${JSON.stringify(text)}: ${parsed.reason}.${suggestion}`);
};

/**
 * Converts the name of an outbound-only node to its origin. Throws a `ReplicaError` with the code `invalid_argument`
 * for an invalid name.
 */
export const callerOrigin = (name: string): Origin => {
  const parsed = parseCallerName(name);
  if (parsed.ok) return parsed.origin;
  throw invalid(`Invalid node name ${JSON.stringify(name)}: ${parsed.reason}.`);
};

/**
 * Converts `serve` partners to their configuration form. Throws a `ReplicaError` with the code `invalid_argument` for
 * an invalid partner.
 */
export const partnerConfigs = (partners: readonly ServedPartner[], own: Origin): PartnerConfig[] => {
  if (!Array.isArray(partners)) throw invalid("The partners must be an array. To have no partners, pass [].");
  const known = new Set([own.text]);
  return partners.map((partner: ServedPartner): PartnerConfig => {
    expectOptions(partner, PARTNER_CHECKS, "A partner");
    const origin = originOf(partner.origin, "partner origin");
    if (known.has(origin.text))
      throw invalid(
        origin.text === own.text
          ? `${own.text} is this node's own origin, so it cannot be a partner.`
          : `The partner ${origin.text} is listed twice.`,
      );
    known.add(origin.text);
    const certificates = [partner.certificate].flat().map((text) => certificateOf(text, origin));
    const { type = "mutual-pull", automaticRefresh = false, bandwidthMax } = partner;
    if (bandwidthMax !== undefined && !(bandwidthMax >= BYTES_PER_SECOND_MIN))
      throw invalid(
        `The bandwidthMax of ${origin.text} must be at least ${BYTES_PER_SECOND_MIN} bytes per second, but got ${bandwidthMax}.`,
      );
    const shared = {
      origin,
      certificates,
      acceptRenewedCertificates: true,
      ...(bandwidthMax !== undefined && { bandwidthMax }),
    };
    return type === "allow-pull" ? { ...shared, type } : { ...shared, type, automaticRefresh };
  });
};

const certificateOf = (text: string, { text: origin }: Origin): Uint8Array => {
  try {
    return readCertificate(text).der;
  } catch (cause) {
    throw invalid(
      `The certificate of ${origin} is not valid. Use the \`certificate\` that \`serve\` returns on that node, or the output of \`concordat show-replication-certificate\`.`,
      cause,
    );
  }
};

const invalid = (message: string, cause?: unknown): ReplicaError =>
  new ReplicaError("invalid_argument", message, { cause });
