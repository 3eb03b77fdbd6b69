import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Logger } from "@concordat/cluster/node";
import type { Replica } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { onAbort } from "@concordat/replica/portable";
import { isDaemonListening } from "@concordat/system/sockets";

const LOOK_INTERVAL_MS = 500;

interface AdminSocket {
  readonly path: string;
  readonly listen: () => Promise<unknown>;
  readonly logger: Logger;
  readonly stopping: AbortSignal;
}

/**
 * Opens the admin socket again if it is lost together with the database's files, so that `concordat backup` can save
 * the data. It creates no directory, because an operator may be about to move a copy to that path.
 */
export const keepSocketForRescue = (replica: Replica, { listen, logger, path, stopping }: AdminSocket): void => {
  const directory = dirname(path);
  const listenIfLost = async (): Promise<void> => {
    if (existsSync(directory) && !(await isDaemonListening(path)) && !stopping.aborted) await listen();
  };
  onAbort(internalsOf(replica).filesLost, async () => {
    if (!existsSync(directory))
      logger.warn(
        { event: "admin_unavailable", path },
        `Commands cannot reach this node. Create the directory ${directory} as the node's user, and run \`concordat status\`.`,
      );
    while (!stopping.aborted) {
      // The directory may still be changing, so a failure is retried.
      await listenIfLost().catch(() => undefined);
      await sleep(LOOK_INTERVAL_MS, undefined, { ref: false });
    }
  });
};
