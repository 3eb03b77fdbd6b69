import type { Replica } from "@concordat/replica";
import type { Logger } from "../log/logger.js";

/**
 * Makes a site download a new copy of its data from the full node at `origin`. The site keeps its unsent writes. If the
 * download fails, the site continues to use its current full node. Never rejects.
 */
export const switchHub = async (
  replica: Replica,
  origin: string,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> => {
  const { damage, holes, site } = replica.status();
  // The copy would be a repair, and the links decide whether a repair may start without an operator.
  if (damage || holes) return;
  const from = site?.follows;
  const failure = await replica.refresh({ from: origin, signal }).then(
    () => undefined,
    (error: unknown) => (error instanceof Error ? error.message : String(error)),
  );
  if (failure === undefined)
    logger.info({ event: "hub_changed", origin, from }, `This site now follows ${origin} instead of ${from}.`);
  else logger.debug({ event: "hub_not_changed", origin }, `This site could not switch to ${origin}: ${failure}`);
};
