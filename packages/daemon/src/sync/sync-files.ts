import type { Config, SyncConfig } from "@concordat/config";
import { isKeyFile } from "@concordat/config/internal";
import { readKeyFile } from "@concordat/sync/internal";
import { CommandError, EXIT_CODE, systemReason } from "@concordat/system";
import { type ApiTls, readApiTls } from "../listeners/api-tls.js";
import { resolvePage } from "./page-directory.js";

/** Checks the files that `[sync]` names, and returns its certificate. Throws a `CommandError` if a file is unusable. */
export const readSyncFiles = async (sync: SyncConfig, config: Config): Promise<ApiTls | undefined> => {
  const { keys, page } = sync;
  if (page !== undefined) await resolvePage(page, config);
  if (keys !== undefined && isKeyFile(keys))
    await readKeyFile(keys).catch((cause: unknown) => {
      throw new CommandError(`Cannot use the keys in ${keys}: ${systemReason(cause)}.`, {
        exitCode: EXIT_CODE.badConfiguration,
        code: "bad_configuration",
        remedy: "Set keys in [sync] to a file or a URL with the issuer's JSON Web Key Set.",
        cause,
      });
    });
  return readApiTls(sync, "sync");
};
