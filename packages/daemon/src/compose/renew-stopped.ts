import type { Config } from "@concordat/config";
import type { RenewalAnswer } from "../admin/renewal-json.js";

/**
 * Starts a certificate renewal on a stopped node. Partners receive the announcement when the node next runs. With
 * `now`, the node switches to the new certificate immediately, without announcing it.
 */
export const renewStopped = async (config: Config, now: boolean): Promise<RenewalAnswer> => {
  const [{ NodeCertificates }, { createLogger }, { renewalAnswer }] = await Promise.all([
    import("@concordat/cluster/node"),
    import("../log/logger.js"),
    import("../admin/renewal-json.js"),
  ]);
  const certificates = await NodeCertificates.open(config, createLogger("warn"));
  await certificates.renewal.renew({ now });
  return renewalAnswer(certificates);
};
