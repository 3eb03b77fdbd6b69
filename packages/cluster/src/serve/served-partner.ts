import { type Origin, type PartnerConfig, parseCallerName, parseOrigin } from "@concordat/config";
import { readCertificate } from "@concordat/identity";
import { type PartnerType, ReplicaError } from "@concordat/replica";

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
   * Whether to refresh from this partner automatically when nothing else can repair the link, as for a new replica.
   * Defaults to false.
   */
  readonly automaticRefresh?: boolean | undefined;
  /** The bandwidth limit for this partner, in bytes per second for each direction. Unlimited by default. */
  readonly bandwidthMax?: number | undefined;
}

/** The lowest allowed limit, 256 kbit/s, is the same as in `server.toml`. */
const BYTES_PER_SECOND_MIN = 32_000;

/** Parses an origin. Throws a `ReplicaError` with the code `invalid_argument`, using `place` to name the option. */
export const originOf = (text: string, place: string): Origin => {
  const parsed = parseOrigin(text);
  if (parsed.ok) return parsed.origin;
  const suggestion = parsed.suggestion === undefined ? "" : `: write ${parsed.suggestion}`;
  throw invalid(`${place} is ${JSON.stringify(text)}, and ${parsed.reason}${suggestion}`);
};

/**
 * Converts the name of an outbound-only node to its origin. Throws a `ReplicaError` with the code `invalid_argument`
 * for an invalid name.
 */
export const callerOrigin = (name: string): Origin => {
  const parsed = parseCallerName(name);
  if (parsed.ok) return parsed.origin;
  throw invalid(`the name ${JSON.stringify(name)} is none: ${parsed.reason}`);
};

/**
 * Converts `serve` partners to their configuration form. Throws a `ReplicaError` with the code `invalid_argument` for
 * an invalid partner.
 */
export const partnerConfigs = (partners: readonly ServedPartner[], own: Origin): PartnerConfig[] => {
  const known = new Set([own.text]);
  return partners.map((partner): PartnerConfig => {
    const origin = originOf(partner.origin, "the origin of a partner");
    if (known.has(origin.text))
      throw invalid(
        origin.text === own.text ? `${own.text} is this node, and no partner` : `${origin.text} is there twice`,
      );
    known.add(origin.text);
    const certificates = [partner.certificate].flat().map((text) => certificateOf(text, origin));
    const { type = "mutual-pull", automaticRefresh = false, bandwidthMax } = partner;
    if (bandwidthMax !== undefined && !(bandwidthMax >= BYTES_PER_SECOND_MIN))
      throw invalid(`the bandwidthMax of ${origin.text} is ${bandwidthMax}: replication needs ${BYTES_PER_SECOND_MIN}`);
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
      `the certificate of ${origin} is none: take what \`certificate\` of its \`serve\` gives, or what \`concordat show-replication-certificate\` prints there`,
      cause,
    );
  }
};

const invalid = (message: string, cause?: unknown): ReplicaError =>
  new ReplicaError("invalid_argument", message, { cause });
