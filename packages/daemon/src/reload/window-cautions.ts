import type { Replica } from "@concordat/replica";
import { kindsInForce } from "@concordat/replica/sync";
import type { ConfigCaution } from "./config-caution.js";

/** Warns about the `[sync.windows.KIND]` tables that do not fit the replica's schema. */
export const windowCautions = async (replica: Replica, windows: object): Promise<ConfigCaution[]> => {
  // A node without `[sync]` never loads that package.
  const { parseWindows, resolveWindows } = await import("@concordat/sync/internal");
  const { unfit } = resolveWindows(parseWindows(windows), kindsInForce(replica));
  return unfit.map(({ kind, message }) => ({ about: `sync.windows.${kind}`, message }));
};
