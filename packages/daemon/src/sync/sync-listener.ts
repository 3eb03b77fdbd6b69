import type { Socket } from "node:net";
import type { Config, SyncConfig } from "@concordat/config";
import type { NodeFacts } from "@concordat/http-api/json";
import type { HttpServer } from "@concordat/http-api/server";
import { type ApiTls, readApiTls } from "../listeners/api-tls.js";
import { ConnectionLimit, readConnectionsMax } from "./connection-limit.js";
import { listenPublicly } from "./public-server.js";
import { StaticPage } from "./static-page.js";
import { readSyncFiles } from "./sync-files.js";
import { type SyncParts, SyncRoute } from "./sync-route.js";

export interface SyncListener {
  readonly server: HttpServer;
  readonly facts: NonNullable<NodeFacts["sync"]>;
  readonly connectionCount: number;
  /** The paths of the certificate and key files, or an empty list if the listener does not use TLS. */
  readonly tlsFiles: readonly string[];
  /** Checks a new configuration, and returns a function that applies it. Throws a `CommandError` if it is unusable. */
  prepare(config: Config): Promise<() => void>;
  /** Reloads the TLS files after they were renewed. Throws a `CommandError` if they are unusable. */
  renewTls(): Promise<void>;
}

/** A client of the data API that has the wrong port must get an error, and not the page. */
const API_PATH = /^\/(v1|metrics)(\/|$)/;

/** Serves `/sync` and the static page, on a port that serves nothing else. */
export const listenForBrowsers = async (
  first: Config,
  firstSync: SyncConfig,
  parts: SyncParts & { readonly file: string },
): Promise<SyncListener> => {
  let [config, settings] = [first, firstSync];
  let tls = await readSyncFiles(settings, config);
  const route = new SyncRoute(settings, config.dbPath, parts);
  const page = new StaticPage(parts.file);
  const connections = new ConnectionLimit(await readConnectionsMax(), () => parts.onRefusal("connection_limit"));

  const respond = async (request: Request, socket: Socket): Promise<Response> => {
    const { pathname } = new URL(request.url);
    if (socket.destroyed || API_PATH.test(pathname)) return notFound();
    if (pathname !== "/sync") return (await page.respond(request, config)) ?? notFound();
    if (request.method === "OPTIONS") return new Response(null, { status: 204 });
    return route.respond(request, (user) => connections.trust(socket, user));
  };
  const server = await listenPublicly(respond, { ...settings.bindAddress, tls }, connections);
  // Strangers must not delay a shutdown.
  parts.stopping.addEventListener("abort", () => connections.closeAnonymous());

  const useTls = (renewed: ApiTls | undefined): void => {
    if (renewed === undefined) return;
    server.setTls(renewed);
    const { fingerprintSha256, notAfterMs } = renewed.certificate;
    const fields = {
      fingerprintSha256,
      notAfter: new Date(notAfterMs).toISOString(),
    };
    if (fingerprintSha256 !== tls?.certificate.fingerprintSha256)
      parts.logger.info(
        { event: "sync_certificate_renewed", ...fields },
        "the sync listener now uses its renewed certificate",
      );
    tls = renewed;
  };
  return {
    server,
    get facts() {
      const certificate = tls && settings.tls && { ...tls.certificate, file: settings.tls.certificateFile };
      return { ...route.facts, certificate };
    },
    get connectionCount() {
      return connections.count;
    },
    get tlsFiles() {
      return settings.tls ? [settings.tls.certificateFile, settings.tls.keyFile] : [];
    },
    prepare: async (next) => {
      const { sync = settings } = next;
      route.expectWindowsFit(sync);
      const renewed = await readSyncFiles(sync, next);
      return () => {
        [config, settings] = [next, sync];
        route.configure(sync);
        useTls(renewed);
      };
    },
    renewTls: async () => {
      const before = settings;
      const renewed = await readApiTls(before, "sync");
      if (settings === before) useTls(renewed);
    },
  };
};

const notFound = (): Response => new Response("Not found.\n", { status: 404 });
