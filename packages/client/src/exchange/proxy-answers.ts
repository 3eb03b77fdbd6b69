import type { SyncRequestInit } from "../api/client.js";
import { ClientError, type ClientErrorCode } from "../api/client-error.js";

/** A longer `Retry-After` is more likely a mistake than a plan. */
const RETRY_AFTER_MS_MAX = 3_600_000;

type Meaning = readonly [code: ClientErrorCode, explanation: string];

/** The HTTP statuses that a proxy or the application's own middleware may return. */
const MEANINGS: Readonly<Record<number, Meaning>> = {
  401: ["unauthorized", "Sign in again."],
  403: ["unauthorized", "Access is not allowed. Sign in again."],
  413: ["request_too_large", "The request is too large. Raise the proxy's limit to 1 MB."],
  429: ["server_busy", "There are too many requests. Try again later."],
  431: ["server_error", "The access token or the cookies are too large. Make the issuer send fewer claims."],
  502: ["offline", "The proxy cannot reach the server. Try again later."],
  503: ["server_busy", "The server is not available. Try again later."],
  504: ["offline", "The server did not answer in time. Try again later."],
};

const UNKNOWN: Meaning = [
  "server_error",
  "This is not a sync response. Check that createSync serves this URL, for all methods.",
];

export const redirectError = (url: string): ClientError =>
  new ClientError("unauthorized", `${url} redirects to another page. Sign in again.`);

/** Explains a response that does not come from the sync route. */
export const proxyError = ({ redirected, status, type }: Response, url: string): ClientError => {
  const isRedirect = redirected || type === "opaqueredirect" || (status >= 300 && status < 400);
  if (isRedirect && status < 500 && !MEANINGS[status]) return redirectError(url);
  const [code, explanation] = MEANINGS[status] ?? UNKNOWN;
  return new ClientError(code, `${url} returned status ${status}. ${explanation}`);
};

/** Returns the delay that a response asks for, or 0. A date is compared with the server's clock if possible. */
export const retryAfterMsOf = ({ headers }: Partial<Response>, nowMs: number): number => {
  const text = headers?.get("retry-after") ?? "";
  const delayMs = /^\d+$/.test(text)
    ? Number(text) * 1_000
    : Date.parse(text) - (Date.parse(headers?.get("date") ?? "") || nowMs);
  return delayMs > 0 ? Math.min(delayMs, RETRY_AFTER_MS_MAX) : 0;
};

/**
 * Detects a redirect to a log-in page on another origin, which a browser reports like a network failure. The URL must
 * redirect, and the target must answer but be unreadable. A redirect to the sync route fails one of the last two tests.
 */
export const isHiddenRedirect = async (
  send: (init: Pick<RequestInit, "mode" | "redirect"> & Pick<SyncRequestInit, "body">) => Promise<Response>,
): Promise<boolean> => {
  const probe = (init?: Pick<RequestInit, "mode" | "redirect">): Promise<Response | undefined> =>
    send({ ...init, body: "{}" }).catch(() => undefined);
  return (
    (await probe({ redirect: "manual" }))?.type === "opaqueredirect" &&
    (await probe({ mode: "no-cors" })) !== undefined &&
    (await probe()) === undefined
  );
};
