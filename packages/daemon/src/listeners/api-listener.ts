import type { CertificateSummary } from "@concordat/cluster/certificates";
import { type BindAddress, type Config, isLoopbackHost } from "@concordat/config";
import { type createApi, guardApi, type KnownHost, problemOfError, problemResponse } from "@concordat/http-api";
import type { TokenFacts } from "@concordat/http-api/json";
import { type HttpServer, listenHttp } from "@concordat/http-api/server";
import { TokenCheck, type TokenStore } from "@concordat/http-api/tokens";
import type { ClusterTokens } from "@concordat/membership";
import type { Logger } from "../log/logger.js";
import { TokenDirectory } from "../token/token-directory.js";
import { recordOfClusterToken } from "../token/token-records.js";
import { tokensThatEnd } from "../token/tokens-that-end.js";
import { type ApiTls, readApiTls } from "./api-tls.js";

export interface ApiListener {
  readonly server: HttpServer;
  /**
   * Reads the TLS files in `config`, and returns a function that applies them. Throws a `CommandError` if they are
   * unusable.
   */
  prepareTls(config: Config): Promise<() => void>;
  /** Reloads the TLS files after they were renewed. Throws a `CommandError` if they are unusable. */
  renewTls(): Promise<void>;
  /** The paths of the certificate and key files, or an empty list if the API does not use TLS. */
  readonly tlsFiles: readonly string[];
  readonly certificate: CertificateSummary | undefined;
  /** Refreshes the list of tokens that have an expiry date. */
  readTokens(): Promise<void>;
  readonly tokens: readonly TokenFacts[];
}

interface ApiListenerParts {
  readonly api: ReturnType<typeof createApi>;
  readonly logger: Logger;
  /** Present only if `[replication]` is configured. */
  readonly clusterTokens: ClusterTokens | undefined;
}

/** Serves the data API over TCP to clients that present a token. */
export const listenForClients = async (
  config: Config,
  bindAddress: BindAddress,
  { api, logger, clusterTokens }: ApiListenerParts,
): Promise<ApiListener> => {
  let { api: settings } = config;
  let tls = await readApiTls(settings);
  let tokenFacts: readonly TokenFacts[] = [];
  const onNoteFailed = (err: unknown): void =>
    logger.warn({ event: "token_use_not_noted", err }, "failed to record the last use of a token");
  const directory = new TokenDirectory(config.dbPath);
  const store: TokenStore = {
    find: (name) => directory.find(name),
    findEverywhere: (sha256) => {
      const token = clusterTokens?.find(sha256);
      return token && recordOfClusterToken(token);
    },
    noteUse: (name, at) => directory.noteUse(name, at),
  };
  const tokens = new TokenCheck(store, () => Date.now(), onNoteFailed);
  const isKnownHost: KnownHost = (host) =>
    isLoopbackHost(host) || host === settings.proxyHost || (tls?.isNamed(host) ?? false);
  const server = await listenHttp(
    (request, bindings) =>
      guardApi({ tokens, isKnownHost, proxyHost: settings.proxyHost }, request, () =>
        api.fetch(request, bindings),
      ).catch(toProblem(logger)),
    { ...bindAddress, tls },
    "bindaddress",
    { ownsProcess: true },
  );
  const prepareTls = async ({ api: next }: Pick<Config, "api">): Promise<() => void> => {
    const renewed: ApiTls | undefined = await readApiTls(next);
    return () => {
      // Turning TLS on or off needs a restart.
      if (renewed === undefined || tls === undefined) {
        settings = { tls: settings.tls, ...(next.proxyHost !== undefined && { proxyHost: next.proxyHost }) };
        return;
      }
      settings = next;
      server.setTls(renewed);
      if (renewed.certificate.fingerprintSha256 !== tls.certificate.fingerprintSha256) {
        const { fingerprintSha256, notAfterMs } = renewed.certificate;
        const fields = { fingerprintSha256, notAfter: new Date(notAfterMs).toISOString() };
        logger.info({ event: "api_certificate_renewed", ...fields }, "the data API now uses its renewed certificate");
      }
      tls = renewed;
    };
  };
  return {
    server,
    prepareTls,
    renewTls: async () => (await prepareTls({ api: settings }))(),
    get tlsFiles() {
      return settings.tls === undefined ? [] : [settings.tls.certificateFile, settings.tls.keyFile];
    },
    get certificate() {
      return tls?.certificate;
    },
    readTokens: async () => {
      tokenFacts = await tokensThatEnd(directory, tokens, clusterTokens?.all.map(recordOfClusterToken) ?? []);
    },
    get tokens() {
      return tokenFacts;
    },
  };
};

const toProblem =
  (logger: Logger) =>
  (error: unknown): Response => {
    const problem = problemOfError(error);
    if (problem.status >= 500) logger.error({ event: "http_request_failed", err: error }, "failed to check a token");
    return problemResponse(problem);
  };
