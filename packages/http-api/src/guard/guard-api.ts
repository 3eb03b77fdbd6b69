import { isLoopbackHost } from "@concordat/config";
import { Problem } from "@concordat/json";
import { expectOnlyOptions } from "@concordat/replica/portable";
import { setActor } from "../actor/request-actor.js";
import { allows, type TokenScope } from "../token/access-token.js";
import type { TokenCheck } from "../token/token-check.js";
import { endWhenRevoked, isEventStream } from "./revocable-stream.js";

/**
 * Returns whether the node accepts requests for this host name, given without a port. IP addresses are always accepted.
 */
export type KnownHost = (host: string) => boolean;

/** The authentication settings for `guardApi`. */
export interface ApiGuard {
  readonly tokens: Pick<TokenCheck, "check">;
  readonly isKnownHost: KnownHost;
  /**
   * The host name of the proxy that terminates TLS in front of the node. Web pages served from that host may send
   * requests.
   */
  readonly proxyHost?: string | undefined;
}

/**
 * Passes a request to `answer` if the request's token has the required scope. Cross-origin browser requests are
 * rejected. `/livez`, `/readyz` and `/openapi.json` need no token. A change feed is closed when its token expires or is
 * revoked. The history records the writes of the request under the actor `token NAME`.
 *
 * @throws Problem `unauthenticated`, `insufficient_scope`, `foreign_host` or `foreign_origin`
 */
export const guardApi = async (
  guard: ApiGuard,
  request: Request,
  answer: () => Response | Promise<Response>,
): Promise<Response> => {
  expectOnlyOptions(guard, { tokens: true, isKnownHost: true, proxyHost: true });
  const { tokens, isKnownHost, proxyHost } = guard;
  refuseWebPages(request, isKnownHost, proxyHost);
  const { pathname } = new URL(request.url);
  const needed = neededScope(request.method, pathname);
  const token = bearerToken(request);
  if (needed === undefined) {
    const isAuthenticated = token !== undefined && (await tokens.check(token)).kind === "valid";
    return isAuthenticated ? answer() : withoutReasons(await answer());
  }
  if (token === undefined) throw unauthenticated("This route requires a token.");
  setActor(request, `token ${await allowedName(tokens, token, needed)}`);
  const response = await answer();
  if (!isEventStream(response)) return response;
  return endWhenRevoked(response, async () => (await tokens.check(token)).kind === "valid");
};

/**
 * Rejects cross-site request forgery and DNS rebinding. A page from another origin can send requests from a user's
 * browser, and a page whose host name resolves to this address could also read the responses. DNS rebinding requires a
 * host name, so requests addressed to an IP address, as load balancers and Prometheus send them, are allowed.
 *
 * @throws Problem `foreign_host` or `foreign_origin`
 */
export const refuseWebPages = (request: Request, isKnownHost: KnownHost, proxyHost?: string): void => {
  const { host, hostname, protocol } = new URL(request.url);
  // `URL` normalises IPv4 addresses to dotted digits, and puts IPv6 addresses in brackets.
  if (!/^[\d.]+$|^\[/.test(hostname) && !isKnownHost(hostname)) {
    throw new Problem(
      "foreign_host",
      `This node does not accept the host ${host}. Use its IP address or a name in its certificate. If a proxy forwards this name, set proxy_host = "${hostname}" in the [api] section of server.toml.`,
    );
  }
  const origin = request.headers.get("origin");
  if (origin !== null && origin !== `${protocol}//${host}` && !isPageOf(origin, proxyHost)) {
    throw new Problem(
      "foreign_origin",
      `Cross-origin requests from ${origin} are not allowed. Send the request from a server-side application.`,
    );
  }
};

/** Compares only host names, because the proxy's scheme and port differ from the node's. */
const isPageOf = (origin: string, proxyHost: string | undefined): boolean =>
  proxyHost !== undefined && URL.canParse(origin) && new URL(origin).hostname === proxyHost;

/** Accepts only loopback host names, such as `localhost`. */
export const isLoopbackName: KnownHost = isLoopbackHost;

const OPEN_PATHS: ReadonlySet<string> = new Set(["/livez", "/readyz", "/openapi.json"]);
const MONITOR_PATHS: ReadonlySet<string> = new Set(["/v1/status", "/v1/sites", "/metrics"]);

/** Returns the scope that a request needs, or `undefined` if it needs no token. */
const neededScope = (method: string, path: string): TokenScope | undefined => {
  const isReading = method === "GET" || method === "HEAD";
  if (!isReading) return "write";
  if (OPEN_PATHS.has(path)) return undefined;
  return MONITOR_PATHS.has(path) ? "monitor" : "read";
};

/** Returns the name of the token, if the token is valid and has the scope `needed`. */
const allowedName = async (tokens: ApiGuard["tokens"], token: string, needed: TokenScope): Promise<string> => {
  const verdict = await tokens.check(token);
  if (verdict.kind === "unknown") throw unauthenticated("This node does not recognise the token.", "invalid_token");
  if (verdict.kind === "expired")
    throw unauthenticated(`The token ${verdict.name} expired at ${verdict.expiresAt}.`, "invalid_token");
  const { name, scope } = verdict.record;
  if (allows(scope, needed)) return name;
  throw new Problem(
    "insufficient_scope",
    `The token ${name} has the scope ${scope}, but this request requires ${needed}.`,
    {
      headers: { "WWW-Authenticate": `Bearer realm="concordat", error="insufficient_scope", scope="${needed}"` },
    },
  );
};

const bearerToken = (request: Request): string | undefined =>
  /^Bearer +(\S+) *$/i.exec(request.headers.get("authorization") ?? "")?.[1];

const unauthenticated = (what: string, error?: "invalid_token"): Problem =>
  new Problem(
    "unauthenticated",
    `${what} Send the header "Authorization: Bearer TOKEN". To create a token, run \`concordat token create NAME --scope read|write\` on the node.`,
    { headers: { "WWW-Authenticate": `Bearer realm="concordat"${error === undefined ? "" : `, error="${error}"`}` } },
  );

/**
 * Strips the reasons from a failed readiness check. Anyone may check readiness, but the reasons contain partner names,
 * so reading them requires a token.
 */
const withoutReasons = async (response: Response): Promise<Response> => {
  if (response.status !== 503) return response;
  return Response.json({ ready: false }, { status: 503, headers: { "cache-control": "no-store" } });
};
