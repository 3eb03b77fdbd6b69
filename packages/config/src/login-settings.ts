import { isLoopbackHost } from "./bind-address.js";
import { isTable, mapPlaceholders } from "./placeholders.js";

/** Grants rights to the users whose access token has a matching claim. Without `claim`, it applies to every user. */
export interface ClaimRule {
  /** The name of a claim, or the path to a nested claim. A name is never split at dots. */
  readonly claim?: string | readonly string[] | undefined;
  /** A value of the claim. It may contain one `*`, which stands for one or more characters. */
  readonly match?: string | undefined;
  /** Also compares `match` with the keys of an object. A key whose value is `false`, `null`, 0 or `""` does not count. */
  readonly matchKeys?: boolean | undefined;
  /** The areas to read. After a literal prefix, an area may end in `{user}`, or in `{match}` for the text of the `*`. */
  readonly reads?: readonly string[] | undefined;
  /** The areas to read and write, in the same notation as `reads`. */
  readonly writes?: readonly string[] | undefined;
  /** The kinds that the user may use in the areas of this rule. */
  readonly kinds?: readonly string[] | undefined;
  /** The kinds that the user may only read in the areas of this rule. */
  readonly readOnlyKinds?: readonly string[] | undefined;
  /**
   * Limits the rule to the matching entries and their descendants, as in `{ patient: { team: "{user}" } }`. A value may
   * be `"{user}"`, `"{match}"`, `"{claim:NAME}"`, or a time such as `"{now-3d}"`.
   */
  readonly where?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** Sends none of the entries that `where` selects, but still accepts writes to them. */
  readonly onDemand?: boolean | undefined;
}

/** Determines which access tokens are valid. */
export interface LoginSettings {
  /** The identity provider's URL. It must equal the claim `iss` exactly. */
  readonly issuer: string;
  /**
   * The name of this application at the issuer, or several names. One must equal a value of the claim `aud` exactly.
   */
  readonly audience: string | readonly string[];
  /**
   * The claim that must equal the audience, such as `"client_id"`, for an issuer whose access tokens have no `aud`. If
   * a token has `aud` anyway, `aud` must match too, and the token must declare that it is an access token.
   */
  readonly audienceClaim?: string | undefined;
  /** The URL of a JSON Web Key Set, or the path of a file with one. By default, OpenID Connect Discovery finds it. */
  readonly keys?: string | undefined;
  /** The claim that equals the client's `user`. Users must be unable to edit it. The default is `"sub"`. */
  readonly userClaim?: string | readonly string[] | undefined;
  /**
   * How long after its expiry a token is accepted while the issuer is unreachable. During an outage, this also admits
   * users who have been disabled. By default, an expired token is never accepted.
   */
  readonly offlineGraceMs?: number | undefined;
}

/** An invalid setting. `problem` continues a sentence that starts with the name of the setting. */
export interface LoginFault {
  readonly rule?: string;
  readonly key: keyof ClaimRule | keyof LoginSettings | "rights";
  readonly problem: string;
}

type Unchecked<T> = { readonly [Key in keyof T]?: unknown };

/** Returns whether the `keys` setting names a file instead of a URL. */
export const isKeyFile = (keys: string): boolean => !/^[a-z][a-z\d+.-]+:\/\//i.test(keys);

/** Returns whether keys may be fetched from a URL. */
export const isSecureUrl = (text: string): boolean => {
  if (!URL.canParse(text) || /\s/.test(text)) return false;
  const { hostname, password, protocol, username } = new URL(text);
  const isLocal = protocol === "http:" && isLoopbackHost(hostname.replace(/^\[|\]$/g, ""));
  return (protocol === "https:" || isLocal) && username + password === "";
};

const SECURE_URL = "must be an https URL without credentials (http is allowed only on loopback)";
const CLAIM_PATH = "must be the name of a claim, or an array of names for a nested claim";

/** Validates the settings for both `server.toml` and `jwtRights`. */
export function* loginFaults(settings: Unchecked<LoginSettings>): Generator<LoginFault> {
  const { audience, audienceClaim, issuer, keys, offlineGraceMs, userClaim } = settings;
  const invalid = (key: keyof LoginSettings, demand: string): LoginFault => invalidValue(key, demand, settings[key]);
  for (const key of ["issuer", ...(keys === undefined ? [] : (["keys"] as const))] as const)
    if (!isName(settings[key])) yield invalid(key, "must be a non-empty string");
  if (!isOneOrMoreNames(audience)) yield invalid("audience", "must be a non-empty string, or an array of them");
  if (audienceClaim !== undefined && (!isName(audienceClaim) || audienceClaim === "aud"))
    yield invalid("audienceClaim", 'must be the name of a claim other than "aud"');
  if (isName(issuer) && keys === undefined) {
    if (!isSecureUrl(issuer)) yield invalid("issuer", SECURE_URL);
    else if (/[?#]|\/\.well-known\//.test(issuer))
      yield invalid("issuer", "must not have a query, a fragment or the path of the discovery document");
  }
  if (isName(keys) && !isKeyFile(keys) && !isSecureUrl(keys)) yield invalid("keys", SECURE_URL);
  if (userClaim !== undefined && !isOneOrMoreNames(userClaim)) yield invalid("userClaim", CLAIM_PATH);
  if (offlineGraceMs === undefined) return;
  if (!Number.isSafeInteger(offlineGraceMs) || Number(offlineGraceMs) < 0)
    yield invalid("offlineGraceMs", "must be a non-negative integer");
  else if (isName(keys) && isKeyFile(keys))
    yield { key: "offlineGraceMs", problem: "cannot be used with a key file, because no outage could be detected" };
}

/** Validates the rules, by name, for both `server.toml` and `jwtRights`. */
export function* ruleFaults(rules: Readonly<Record<string, Unchecked<ClaimRule>>>): Generator<LoginFault> {
  if (Object.keys(rules).length === 0) yield { key: "rights", problem: "must have at least one rule" };
  const areas = Object.values(rules).flatMap(({ reads, writes }) => [reads, writes].flat().filter(isName));
  const patterns = areas.filter((area) => AREA_PATTERN.test(area));
  for (const [rule, settings] of Object.entries(rules))
    for (const fault of [...matchFaults(settings), ...grantFaults(settings, patterns), ...whereFaults(settings)])
      yield { rule, ...fault };
}

function* matchFaults({ claim, match, matchKeys }: Unchecked<ClaimRule>): Generator<LoginFault> {
  if (matchKeys !== undefined && typeof matchKeys !== "boolean")
    yield invalidValue("matchKeys", "must be true or false", matchKeys);
  if (claim === undefined && match === undefined && !matchKeys) return;
  if (!isOneOrMoreNames(claim)) yield invalidValue("claim", CLAIM_PATH, claim);
  if (!isName(match) || match.split("*").length > 2)
    yield invalidValue("match", 'must be a value of the claim, as a string with at most one "*"', match);
}

function* grantFaults(rule: Unchecked<ClaimRule>, patterns: readonly string[]): Generator<LoginFault> {
  const lists = ["reads", "writes", "kinds", "readOnlyKinds"] as const;
  const malformed = lists.filter((key) => rule[key] !== undefined && !isNameList(rule[key]));
  for (const key of malformed) yield invalidValue(key, "must be an array of non-empty strings", rule[key]);
  if (malformed.length > 0) return;
  const { kinds = [], readOnlyKinds = [], reads = [], writes = [] } = rule as ClaimRule;
  // Empty rights would erase the data on the user's devices.
  if (reads.length + writes.length === 0) yield { key: "reads", problem: "or writes must name at least one area" };
  if (kinds.length + readOnlyKinds.length === 0) yield { key: "kinds", problem: "must name at least one kind" };
  for (const kind of readOnlyKinds.filter((one) => kinds.includes(one)))
    yield { key: "readOnlyKinds", problem: `has ${JSON.stringify(kind)}, which is also in kinds` };
  for (const key of ["reads", "writes"] as const)
    for (const area of { reads, writes }[key]) {
      const problem = areaProblem(area, String(rule.match), patterns);
      if (problem) yield { key, problem: `has the area ${JSON.stringify(area)}, ${problem}` };
    }
}

function* whereFaults(rule: Unchecked<ClaimRule>): Generator<LoginFault> {
  const { kinds, match, onDemand, readOnlyKinds, where } = rule;
  if (onDemand !== undefined && typeof onDemand !== "boolean")
    yield invalidValue("onDemand", "must be true or false", onDemand);
  // An undefined `where` is a mistake, which must not grant the whole areas.
  if (!("where" in rule)) {
    if (onDemand) yield { key: "onDemand", problem: "needs conditions in where" };
    return;
  }
  const isFilled = (table: unknown): boolean => isTable(table) && Object.keys(table).length > 0;
  if (!isTable(where) || !isFilled(where) || !Object.values(where).every(isFilled))
    return yield invalidValue("where", 'must have conditions for a kind, such as team = "{user}" for patient', where);
  for (const kind of Object.keys(where))
    if (![kinds, readOnlyKinds].flat().includes(kind))
      yield { key: "where", problem: `has the kind ${JSON.stringify(kind)}, which the rule does not grant` };
  if (Array.isArray(kinds) && kinds.length > 0 && !kinds.some((kind) => Object.hasOwn(where, kind)))
    yield {
      key: "where",
      problem: "has conditions for none of the writable kinds, which a read-only parent cannot cover",
    };
  try {
    mapPlaceholders(where, ({ kind }) => {
      if (kind === "match" && !String(match).includes("*"))
        throw new RangeError('has {match}, which needs a "*" in match');
    });
  } catch (error) {
    yield { key: "where", problem: (error as RangeError).message };
  }
}

/** The prefix keeps a group or a user named "all" out of the area "all". */
const AREA_PATTERN = /^([^*{}]+)\{(match|user)\}$/;

const areaProblem = (area: string, match: string, patterns: readonly string[]): string | undefined => {
  if (!/[*{}]/.test(area)) return undefined;
  const [, prefix, placeholder] = AREA_PATTERN.exec(area) ?? [];
  if (prefix === undefined) return 'but a pattern must be a prefix and then {match} or {user}, as in "shop-{match}"';
  if (placeholder === "match" && !match.includes("*")) return 'but {match} needs a "*" in match';
  const other = patterns.find((one) => one !== area && one.startsWith(prefix));
  return other && `which can name the same area as ${JSON.stringify(other)}`;
};

const invalidValue = (key: LoginFault["key"], demand: string, value: unknown): LoginFault => ({
  key,
  problem: `${demand}, but ${value === undefined ? "is missing" : `got ${withoutCredentials(value)}`}`,
});

const withoutCredentials = (value: unknown): string => String(JSON.stringify(value)).replace(/\/\/.*@/, "//***@");

const isName = (value: unknown): value is string => typeof value === "string" && value !== "";

const isNameList = (value: unknown): value is string[] => Array.isArray(value) && value.every(isName);

const isOneOrMoreNames = (value: unknown): boolean => isName(value) || (isNameList(value) && value.length > 0);
