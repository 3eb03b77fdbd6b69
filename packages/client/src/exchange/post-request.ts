import { AbortScope, isRecord, messageOf } from "@concordat/replica/portable";
import type { ClientOptions, ClientPorts } from "../api/client.js";
import { ClientError } from "../api/client-error.js";
import type { SyncProblemCode, SyncRequest, SyncResponse } from "../api/messages.js";

/** A server may wait for replication twice before it waits for news, and each of these waits is up to 30 seconds. */
const HEADERS_TIMEOUT_MS = 120_000;

/** The first download can be large, and the connection slow. */
const BODY_TIMEOUT_MS = 600_000;

export interface Endpoint {
  readonly url: string;
  readonly fetch: NonNullable<ClientOptions<unknown>["fetch"]>;
  readonly clock: ClientPorts["clock"];
}

export type Reply =
  | { readonly kind: "answered"; readonly response: SyncResponse }
  /** `isUnapplied` says that the request has certainly written nothing. */
  | { readonly kind: "failed"; readonly error: ClientError; readonly isUnapplied: boolean };

/** Sends one request. It never rejects. */
export const postRequest = async (endpoint: Endpoint, request: SyncRequest, signal: AbortSignal): Promise<Reply> => {
  const { clock, fetch, url } = endpoint;
  const scope = new AbortScope([signal]);
  const within = <T>(timeoutMs: number, work: Promise<T>): Promise<T> => {
    const waiting = new AbortScope([scope.signal]);
    const timeout = clock.sleep(timeoutMs, waiting.signal).then(() => Promise.reject(new Error("no response in time")));
    return Promise.race([work, timeout]).finally(() => waiting.abort());
  };
  try {
    const init = { headers: { "content-type": "application/json" }, body: JSON.stringify(request) };
    const response = await within(HEADERS_TIMEOUT_MS, fetch(url, { method: "POST", ...init, signal: scope.signal }));
    return replyOf(response.status, parseJson(await within(BODY_TIMEOUT_MS, response.text())), request, url);
  } catch (cause) {
    const error = new ClientError("offline", `Cannot reach ${url}: ${messageOf(cause)}`, { cause });
    return { kind: "failed", error, isUnapplied: false };
  } finally {
    scope.abort();
  }
};

const parseJson = (text: string): Readonly<Record<string, unknown>> => {
  try {
    const json: unknown = JSON.parse(text);
    return isRecord(json) ? json : {};
  } catch {
    return {};
  }
};

/** The codes for the statuses of a proxy, or of the application's own middleware. */
const CODES: Readonly<Record<number, SyncProblemCode | "offline">> = {
  401: "unauthorized",
  403: "unauthorized",
  413: "request_too_large",
  429: "server_busy",
  502: "offline",
  504: "offline",
};

const replyOf = (status: number, body: Readonly<Record<string, unknown>>, request: SyncRequest, url: string): Reply => {
  const { code, dropped, last, message, parts, token } = body;
  const isInRange =
    typeof last === "number" && last >= request.floor - 1 && last <= request.last + request.writes.length;
  // The login page of a public network also has the status 200.
  if (status === 200 && isInRange && typeof token === "string" && Array.isArray(parts) && Array.isArray(dropped))
    return { kind: "answered", response: body as unknown as SyncResponse };
  const error =
    body.type === "concordat-sync"
      ? new ClientError(code as SyncProblemCode, String(message))
      : new ClientError(
          CODES[status] ?? "server_error",
          `${url} has responded with status ${status}, and not with a sync response. Check that createSync serves this URL.`,
        );
  return { kind: "failed", error, isUnapplied: status >= 400 && status < 500 };
};
