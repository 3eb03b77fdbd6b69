import { Readable } from "node:stream";
import type { UiSource } from "@concordat/ui-server";
import type { DaemonClient, DaemonRequest } from "../client/daemon-client.js";
import { readOverview } from "./ui-overview.js";
import { reloadFor } from "./ui-reload.js";

export interface NodeSourceOptions {
  /** The option to append to commands shown in the web UI, such as `-c /etc/concordat/server.toml`. */
  readonly commandSuffix: string;
  readonly isReadOnly: boolean;
}

export const nodeSource = (daemon: DaemonClient, { commandSuffix, isReadOnly }: NodeSourceOptions): UiSource => ({
  overview: async (nowMs) => ({
    ...(await readOverview(daemon, commandSuffix, nowMs)),
    ...(isReadOnly && { isReadOnly }),
  }),
  data: (request) => forwardToDaemon(daemon, request),
  reload: (options) => reloadFor(daemon, options),
  isReadOnly,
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
    headers: Object.fromEntries(asked.flatMap(([name, value]) => (value === null ? [] : [[name, value]]))),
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
