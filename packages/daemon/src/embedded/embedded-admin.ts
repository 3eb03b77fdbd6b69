import { rmSync } from "node:fs";
import { mkdtemp, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { loggerOfPort } from "@concordat/cluster/internal";
import type { HttpServer } from "@concordat/http-api/server";
import type { Log, Replica } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { onAbort } from "@concordat/replica/portable";
import { systemAbilities } from "@concordat/storage/operating-system";
import { describeFailure } from "@concordat/system";
import { socketAddress } from "@concordat/system/internal";
import { freeAdminSocket, listenOnAdminSocket } from "../listeners/admin-socket.js";
import { keepSocketForRescue } from "../listeners/rescue-socket.js";

type Fetch = Parameters<typeof listenOnAdminSocket>[0];

/** Serves an application's admin socket until the replica closes. It keeps no process alive, and never rejects. */
export const serveAdminSocket = async (path: string, fetch: Fetch, log: Log, replica: Replica): Promise<void> => {
  const { closing } = internalsOf(replica);
  const warn = (error: unknown): void => {
    const { message, remedy = "" } = describeFailure(error);
    log.warn("admin_unavailable", `Commands cannot reach this application. ${message} ${remedy}`.trim(), { path });
  };
  const listen = async (): Promise<void> => {
    await freeAdminSocket(path);
    const server = await listenPrivately(path, fetch);
    onAbort(closing, () => {
      void server.close();
      try {
        // This must happen before the directory is unlocked, or it could remove the socket of the next process.
        rmSync(path, { force: true });
      } catch (error) {
        warn(error);
      }
    });
  };
  await listen().catch(warn);
  keepSocketForRescue(replica, { path, listen, logger: loggerOfPort(log), stopping: closing });
};

/**
 * Binds the socket in a private directory, and then moves it to `path`. The application's umask could otherwise let
 * other users connect before the permissions are set.
 */
const listenPrivately = async (path: string, fetch: Fetch): Promise<HttpServer> => {
  const hosting = { isBackground: true };
  if (!systemAbilities().hasUnixSockets) return listenOnAdminSocket(fetch, path, hosting);
  const staged = join(await mkdtemp(join(dirname(path), ".s")), "sock");
  let server: HttpServer | undefined;
  try {
    const [address, release] = socketAddress(staged);
    server = await listenOnAdminSocket(fetch, address, hosting).finally(release);
    await rename(staged, path);
    return server;
  } catch (error) {
    await server?.close();
    throw error;
  } finally {
    await rm(dirname(staged), { recursive: true, force: true });
  }
};
