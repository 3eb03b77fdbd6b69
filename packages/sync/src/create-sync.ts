import { areaAttributeOf, type KindReplica, type Replica, ReplicaError, systemClock } from "@concordat/replica";
import { AREA, expectMembers, expectOnlyOptions } from "@concordat/replica/portable";
import { isSite, kindsInForce } from "@concordat/replica/sync";
import { exchange } from "./exchange.js";
import { encodeResponse } from "./parts/encode-response.js";
import { PartCache } from "./parts/part-cache.js";
import { OpenRequests } from "./request/open-requests.js";
import { parseRequest } from "./request/parse-request.js";
import { DEFAULT_LIMITS, REPLICATION_TIMEOUT_MS_MAX, type Rights, type SyncOptions } from "./request/sync-options.js";
import { SyncProblem } from "./request/sync-problem.js";
import { type Layout, UserRights } from "./request/user-rights.js";
import { schemaWarnings } from "./schema-warnings.js";

/**
 * Creates the route that browsers and phones sync with, as a fetch handler. Each user receives only the entries that
 * `rightsOf` grants, and every write is checked against those rights. Any number of full nodes can serve the route, and
 * a client may move between them. The handler never rejects.
 *
 * @throws ReplicaError `invalid_argument`.
 *
 * @example
 * ```ts
 * import { defineKinds, openReplica } from "@concordat/replica";
 * import { memoryStorage } from "@concordat/storage";
 * import { createSync } from "@concordat/sync";
 *
 * const kinds = defineKinds({ task: { area: { type: "string", index: true }, title: { type: "string" } } });
 * const db = await openReplica({ storage: memoryStorage(), kinds });
 * const sessions = new Map([["Bearer secret", { user: "ann", team: "kitchen" }]]);
 *
 * export const sync = createSync(db, {
 *   rightsOf: (request) => {
 *     const session = sessions.get(request.headers.get("authorization") ?? "");
 *     return session && { user: session.user, reads: [session.team], writes: [session.team], kinds: ["task"] };
 *   },
 * });
 * ```
 */
export const createSync = <All>(
  db: KindReplica<All>,
  options: SyncOptions<NoInfer<All>>,
): ((request: Request) => Promise<Response>) => {
  const replica: Replica = db;
  const { clock, limits, onError, onWarning, rightsOf, served, ...replication } = parseOptions(options);
  for (const warning of prepareReplica(replica, served)) onWarning(`createSync: ${warning}`);
  const cache = new PartCache({
    replica,
    clock,
    bytesMax: limits.cacheBytesMax,
    layout: () => layoutOf(replica),
    onError,
  });
  const requests = new OpenRequests(limits);
  const shared = { replica, cache, clock, clientsPerUserMax: limits.clientsPerUserMax, ...replication };

  const authenticate = async (request: Request): Promise<UserRights> => {
    const rights = await rightsOf(request);
    if (!rights) throw new SyncProblem("unauthorized", "The request has no valid session. Sign in again.");
    return new UserRights(rights as Rights<Record<string, never>>, layoutOf(replica), served);
  };

  const handle = async (request: Request): Promise<Response> => {
    expectJsonPost(request);
    const rights = await authenticate(request);
    return requests.withBody(request, rights.user, async (body) => {
      const parsed = parseRequest(body);
      const authorize = async (): Promise<UserRights> => expectUser(await authenticate(request), parsed.user);
      const context = { ...shared, authorize, signal: request.signal };
      return encodeResponse(await exchange(context, parsed, expectUser(rights, parsed.user)), request);
    });
  };

  return (request) =>
    requests
      .admit(() => handle(request))
      .catch((error: unknown) => {
        if (error instanceof SyncProblem) return error.toResponse();
        const isUnavailable = error instanceof ReplicaError && (error.code === "closed" || error.code === "read_only");
        if (isUnavailable || request.signal.aborted)
          return new SyncProblem("server_busy", "The server is not available. Try again later.").toResponse();
        onError(error);
        return new SyncProblem("server_error", "Internal server error. See the server log for details.").toResponse();
      });
};

// biome-ignore-start lint/suspicious/noConsole: these are the defaults for an application without a logger.
const printWarning = (message: string): void => console.warn(message);
const printError = (error: unknown): void => console.error("createSync could not serve a client.", error);
// biome-ignore-end lint/suspicious/noConsole: see above.

const OPTIONS = {
  rightsOf: true,
  kinds: true,
  waitForReplication: true,
  replicationTimeoutMs: true,
  limits: true,
  onWarning: true,
  onError: true,
  clock: true,
};

const parseOptions = <All>(options: SyncOptions<All>) => {
  expectMembers(options, "options");
  expectOnlyOptions(options, OPTIONS);
  expectOnlyOptions(options.limits, DEFAULT_LIMITS);
  const { clock = systemClock, kinds: served, onError = printError, onWarning = printWarning, rightsOf } = options;
  const { replicationTimeoutMs = REPLICATION_TIMEOUT_MS_MAX, waitForReplication = false } = options;
  if (typeof rightsOf !== "function") throw invalid("rightsOf must be a function that returns the rights of a user.");
  if (!(replicationTimeoutMs >= 0 && replicationTimeoutMs <= REPLICATION_TIMEOUT_MS_MAX))
    throw invalid(
      `replicationTimeoutMs must be from 0 to ${REPLICATION_TIMEOUT_MS_MAX}, but got ${replicationTimeoutMs}.`,
    );
  const given = Object.entries(options.limits ?? {}).filter(([, limit]) => limit !== undefined);
  for (const [name, limit] of given)
    if (!Number.isSafeInteger(limit) || limit < 1)
      throw invalid(`limits.${name} must be a positive integer, but got ${limit}.`);
  const limits = { ...DEFAULT_LIMITS, ...Object.fromEntries(given) };
  return { clock, limits, onError, onWarning, replicationTimeoutMs, rightsOf, served, waitForReplication };
};

/** Checks that the replica can serve clients, and returns any warnings about its schema. */
const prepareReplica = (replica: Replica, served: readonly string[] | undefined): string[] => {
  const { areaAttribute, kinds } = layoutOf(replica);
  if (kinds.byName.size === 0) throw invalid("The replica has no kinds. Open it with the same kinds as the clients.");
  const chosen = (served ?? [...kinds.byName.keys()]).map((name) => {
    const kind = kinds.byName.get(name);
    if (kind) return kind;
    throw invalid(`The "kinds" option names ${JSON.stringify(name)}, which the replica does not declare.`);
  });
  // A node moves child entries to their parent's new area only if the area attribute is configured.
  const hasChildren = chosen.some(({ schema }) => Object.values(schema).some(({ belongs }) => belongs));
  if (hasChildren && areaAttributeOf(replica) === undefined) replica.adjust({ area: areaAttribute });
  return schemaWarnings(chosen, replica.schema, areaAttribute);
};

const layoutOf = (replica: Replica): Layout => {
  // Transaction receipts belong to no area, so a site (a partial replica) could not replicate them.
  if (isSite(replica)) throw invalid("A site cannot serve clients. Call createSync on a full node.");
  return { kinds: kindsInForce(replica), areaAttribute: areaAttributeOf(replica) ?? AREA };
};

/** A cross-origin page cannot send JSON without the server's consent, so this also prevents forged requests. */
const expectJsonPost = ({ headers, method }: Request): void => {
  if (method !== "POST") throw new SyncProblem("invalid_request", "A sync request must use the method POST.", 405);
  if (/^application\/json\s*(;|$)/i.test(headers.get("content-type") ?? "")) return;
  throw new SyncProblem("invalid_request", "A sync request must have the content type application/json.", 415);
};

const expectUser = (rights: UserRights, user: string): UserRights => {
  if (rights.user === user) return rights;
  throw new SyncProblem("wrong_user", "Another user is signed in. Sign in as the user that the client was opened for.");
};

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_argument", message);
