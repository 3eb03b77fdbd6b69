import type { Config, SyncConfig } from "@concordat/config";
import { isKeyFile } from "@concordat/config/internal";
import { partnersOfFiles } from "../membership/partners-of-files.js";
import type { ConfigCaution } from "./config-caution.js";

/** Warns about settings in `[sync]` that are valid but risky. */
export const syncCautions = async (sync: SyncConfig, config: Config): Promise<ConfigCaution[]> => {
  const known = await partnersOfFiles(config).catch(() => undefined);
  return [...(known ? graceCautions(sync, known.isSite === true) : []), ...claimCautions(sync)];
};

function* graceCautions({ keys, offlineGraceMs }: SyncConfig, isSite: boolean): Generator<ConfigCaution> {
  const about = "sync.offline_grace";
  if (isSite && !offlineGraceMs && !(keys !== undefined && isKeyFile(keys)))
    yield {
      about,
      message:
        'While this site cannot reach the issuer, its users stop syncing as soon as their tokens expire. Consider offline_grace = "3d" in [sync].',
    };
  if (!isSite && offlineGraceMs)
    yield {
      about,
      message:
        "While the issuer is unreachable, this full node accepts expired tokens, even from users who have been disabled. Remove offline_grace from [sync] unless the node must work offline.",
    };
}

function* claimCautions({ rights, userClaim }: SyncConfig): Generator<ConfigCaution> {
  const rules = Object.entries(rights).map(([name, { claim }]) => ({ about: `sync.rights.${name}`, claim }));
  const forEverybody = rules.filter(({ claim }) => claim === undefined);
  for (const { about } of forEverybody.length < rules.length ? forEverybody : [])
    yield {
      about,
      message: `[${about}] applies to every token. If the issuer omits the claim of another rule by mistake, devices drop that rule's data and their unsent writes are rejected. Add claim and match to [${about}].`,
    };
  for (const { about, claim } of [...rules, { about: "sync.user_claim", claim: userClaim }])
    if ([claim].flat().some((name) => /user_metadata|^(email|preferred_username)$/.test(name ?? "")))
      yield {
        about,
        message: `${about} relies on the claim ${JSON.stringify(claim)}, which users can edit at many issuers. Use a claim that only administrators can set.`,
      };
}
