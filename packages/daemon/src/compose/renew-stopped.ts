import type { Config } from "@concordat/config";
import type { RenewalAnswer } from "../admin/renewal-json.js";

/** Begins a renewal for a stopped node. Partners receive the announcement once the node runs again. */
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
