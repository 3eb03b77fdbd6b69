import { rmSync } from "node:fs";
import { mkdtemp, rename, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { loggerOfPort } from "@concordat/cluster/internal";
import type { HttpServer } from "@concordat/http-api/server";
import { type Log, type Replica, type ReplicaOptions, SILENT_LOG } from "@concordat/replica";
import { internalsOf } from "@concordat/replica/internal";
import { onAbort } from "@concordat/replica/portable";
import type { Storage } from "@concordat/storage";
import { systemAbilities } from "@concordat/storage/operating-system";
import { describeFailure } from "@concordat/system";
import { socketAddress } from "@concordat/system/internal";
import { DiscardedFiles } from "../database/discarded-files.js";
import { DiskSpace } from "../database/disk-space.js";
import { keepDiscarded } from "../database/keep-discarded.js";
import { timedStorage } from "../database/timed-storage.js";
import { freeAdminSocket, listenOnAdminSocket } from "../listeners/admin-socket.js";

type Fetch = Parameters<typeof listenOnAdminSocket>[0];

/** Lets commands reach a replica that an application has opened. */
export interface EmbeddedAdmin {
  /** Saves the entries that a restore or a refresh discards, as the commands promise. */
  readonly onDiscard: ReplicaOptions["onDiscard"];
  /** Wraps the storage of the replica, so that the status reports a full disk. */
  watch(storage: Storage): Storage;
  /** Serves the admin socket until the replica closes, without keeping the process alive. It never rejects. */
  listen(replica: Replica): Promise<void>;
}

/** Prepares the admin socket in the data directory of an application. */
export const prepareAdmin = async (directory: string, log: Log): Promise<EmbeddedAdmin> => {
  const discardedFiles = await DiscardedFiles.in(directory);
  const room = new DiskSpace(directory, () => performance.now());
  const path = join(directory, "concordat.sock");
  const warn = (error: unknown): void => {
    const { message, remedy = "" } = describeFailure(error);
    const text = `Commands cannot reach this application. ${message} ${remedy}`.trim();
    // Without this warning, an application that has no log would learn of the problem only when a backup fails.
    if (log === SILENT_LOG) process.emitWarning(text, { code: "admin_unavailable" });
    else log.warn("admin_unavailable", text, { path });
  };

  const listen = async (replica: Replica): Promise<void> => {
    let api: Promise<Fetch> | undefined;
    await freeAdminSocket(path);
    const server = await listenPrivately(path, async (request, bindings) => {
      // Most processes never receive a command, and the routes take several megabytes.
      api ??= import("./embedded-api.js").then(({ createEmbeddedApi }) =>
        createEmbeddedApi({ replica, directory, discardedFiles, room, log }),
      );
      return (await api)(request, bindings);
    });
    onAbort(internalsOf(replica).closing, () => {
      void server.close();
      try {
        // This must happen before the directory is unlocked, or it could remove the socket of the next process.
        rmSync(path, { force: true });
      } catch (error) {
        warn(error);
      }
    });
  };
  return {
    onDiscard: keepDiscarded(discardedFiles, loggerOfPort(log)),
    // `openReplica` explains what is wrong with anything that is not a storage.
    watch: (storage) =>
      typeof storage?.openStore === "function"
        ? timedStorage(storage, (_, error, batch) => batch && room.note(batch, error))
        : storage,
    listen: (replica) => listen(replica).catch(warn),
  };
};

/**
 * Binds the socket in a private directory, and then moves it to `path`. The application's umask could otherwise let other
 * users connect before the permissions are set.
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
