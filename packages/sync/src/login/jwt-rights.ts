import type { ClaimRule, LoginSettings } from "@concordat/config";
import { loginFaults, ruleFaults } from "@concordat/config/internal";
import { type Clock, ReplicaError, systemClock } from "@concordat/replica";
import { expectMembers, expectOnlyOptions } from "@concordat/replica/portable";
import { processWide } from "@concordat/storage/internal";
import type { Rights } from "../request/sync-options.js";
import { Login, type LoginRules } from "./login.js";

/** Options for `jwtRights`. */
export interface JwtRightsOptions<All> extends LoginSettings {
  /**
   * The rules by name, or a function from a verified token's claims to the user's rights. A user who gets no rights is
   * `unauthorized`.
   */
  readonly rights:
    | Readonly<Record<string, ClaimRule>>
    | ((
        claims: Readonly<Record<string, unknown>>,
      ) => Omit<Rights<All>, "user"> | undefined | Promise<Omit<Rights<All>, "user"> | undefined>);
  /**
   * The directory in which the issuer's keys are saved between runs. By default, a restarted server answers
   * `server_busy` until it has reached the issuer, and the devices work offline.
   */
  readonly directory?: string | undefined;
  /** Receives failures to get or to save the keys. By default, they are printed to the console. */
  readonly onWarning?: ((message: string) => void) | undefined;
  /** Stops fetching the keys. Later requests get `server_busy`. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Replaces the clock in tests.
   *
   * @internal
   */
  readonly clock?: Clock | undefined;
}

/**
 * Creates a `rightsOf` for `createSync` that verifies the access tokens of an OpenID Connect provider, and derives each
 * user's rights from the token's claims. The issuer's keys are fetched in the background.
 *
 * @throws ReplicaError `invalid_argument`.
 *
 * @example
 * ```ts
 * import { defineKinds, openReplica } from "@concordat/replica";
 * import { memoryStorage } from "@concordat/storage";
 * import { createSync, jwtRights } from "@concordat/sync";
 *
 * const kinds = defineKinds({ sale: { area: { type: "string", index: true, fixed: true } } });
 * const db = await openReplica({ storage: memoryStorage(), kinds });
 *
 * const rightsOf = jwtRights({
 *   issuer: "https://idm.example.com/oauth2/openid/till",
 *   audience: "till",
 *   rights: { clerk: { claim: "scope", match: "shop_*", writes: ["shop-{match}"], kinds: ["sale"] } },
 * });
 * export const sync = createSync(db, { rightsOf });
 * ```
 */
// biome-ignore lint/suspicious/noExplicitAny: without a type argument, the result must fit the kinds of any replica.
export const jwtRights = <All = any>(
  options: JwtRightsOptions<NoInfer<All>>,
): ((request: Request) => Promise<Rights<All>>) => {
  checkOptions(options);
  const { clock = systemClock, directory, onWarning = printWarning, signal, ...settings } = options;
  const login = new Login(settings as LoginRules, { clock, directory, onWarning, signal });
  return (request) => {
    loginsByRequest().set(request, login);
    return login.rightsOf(request) as Promise<Rights<All>>;
  };
};

/** Lets a route report the state of its issuer, even if the application has wrapped the result of `jwtRights`. */
export const loginsByRequest = (): WeakMap<Request, Pick<Login, "facts">> =>
  processWide("logins by request", () => new WeakMap());

// biome-ignore lint/suspicious/noConsole: this is the default for an application without a logger.
const printWarning = (message: string): void => console.warn(message);

const OPTIONS = {
  issuer: true,
  audience: true,
  audienceClaim: true,
  keys: true,
  userClaim: true,
  offlineGraceMs: true,
  rights: true,
  directory: true,
  onWarning: true,
  signal: true,
  clock: true,
};

const RULE_OPTIONS = {
  claim: true,
  match: true,
  matchKeys: true,
  reads: true,
  writes: true,
  kinds: true,
  readOnlyKinds: true,
  where: true,
  onDemand: true,
};

const checkOptions = <All>(options: JwtRightsOptions<All>): void => {
  expectMembers(options, "options");
  expectOnlyOptions(options, OPTIONS);
  const { directory, onWarning, rights, signal } = options;
  if (directory !== undefined && (typeof directory !== "string" || directory === ""))
    throw invalid("directory must be the path of a directory.");
  if (onWarning !== undefined && typeof onWarning !== "function") throw invalid("onWarning must be a function.");
  if (signal !== undefined && !(signal instanceof AbortSignal)) throw invalid("signal must be an AbortSignal.");
  const faults = [...loginFaults(options)];
  if (typeof rights !== "function") {
    expectMembers(rights, "rights");
    for (const [name, rule] of Object.entries(rights)) {
      expectMembers(rule, `rights.${name}`);
      expectOnlyOptions(rule, RULE_OPTIONS);
    }
    faults.push(...ruleFaults(rights));
  }
  const messages = faults.map(({ key, problem, rule }) => `${rule ? `rights.${rule}.` : ""}${key} ${problem}.`);
  if (messages.length > 0) throw invalid(messages.join(" "));
};

const invalid = (message: string): ReplicaError => new ReplicaError("invalid_argument", message);
