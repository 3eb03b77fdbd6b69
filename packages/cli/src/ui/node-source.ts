import { Readable } from "node:stream";
import type { UiSource } from "@concordat/ui-server";
import { actorHeader } from "../client/actor-header.js";
import type { DaemonClient, DaemonRequest } from "../client/daemon-client.js";
import { daemonTarget } from "../import/daemon-target.js";
import { type OverviewOptions, readOverview } from "./ui-overview.js";
import { reloadFor } from "./ui-reload.js";

export const nodeSource = (daemon: DaemonClient, options: OverviewOptions): UiSource => ({
  overview: (nowMs) => readOverview(daemon, options, nowMs),
  data: (request) => forwardToDaemon(daemon, request),
  importTarget: daemonTarget(daemon),
  reload: (reload) => reloadFor(daemon, reload),
  isReadOnly: options.isReadOnly,
});

/** The request headers to forward: write preconditions and the change feed position. */
const ASKED = ["if-match", "if-none-match", "last-event-id"] as const;
const ANSWERED = ["content-type", "etag", "concordat-token"] as const;

/** Proxies a request to the daemon and streams the response. The request is cancelled when the browser disconnects. */
const forwardToDaemon = async (daemon: DaemonClient, request: Request): Promise<Response> => {
  const { pathname, search } = new URL(request.url);
  const text = await request.text();
  const asked = ASKED.map((name) => [name, request.headers.get(name)] as const);
  const { status, headers, body } = await daemon.response({
    method: request.method as DaemonRequest["method"],
    path: `${pathname}${search}`,
    headers: {
      ...Object.fromEntries(asked.flatMap(([name, value]) => (value === null ? [] : [[name, value]]))),
      ...actorHeader("ui"),
    },
    ...(text !== "" && { body: text }),
    signal: request.signal,
  });
  const answered = ANSWERED.flatMap((name): [string, string][] => (headers[name] ? [[name, `${headers[name]}`]] : []));
  const hasBody = status !== 204 && status !== 304;
  if (!hasBody) body.resume();
  return new Response(hasBody ? (Readable.toWeb(body) as ReadableStream<Uint8Array>) : null, {
    status,
    headers: answered,
  });
};
