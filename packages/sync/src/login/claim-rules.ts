import type { ClaimRule } from "@concordat/config";
import { isRecord } from "@concordat/replica/portable";
import type { Grant } from "../request/sync-options.js";
import { fillConditions, isComparable } from "./claim-conditions.js";
import type { Claims } from "./key-set.js";
import { Refusal } from "./refusal.js";

/**
 * Returns the grants of the rules that match a token's claims.
 *
 * @throws Refusal if the token does not tell whether a rule matches. With the other rules' grants alone, a device would
 * drop data and have its unsent writes rejected.
 */
export const applyRules = (rules: readonly ClaimRule[], claims: Claims, user: string, nowMs: number): Grant<Claims>[] =>
  rules.flatMap((rule) => {
    const matches = findMatches(rule, claims);
    if (matches.length === 0) return [];
    const { kinds = [], onDemand, readOnlyKinds = [] } = rule;
    if (rule.where === undefined) {
      const { reads, writes } = areasOf(rule, matches, user);
      return [
        { reads, writes, kinds },
        { reads, writes: [], kinds: readOnlyKinds },
      ].filter((grant) => grant.kinds.length > 0);
    }
    // The conditions of one match must not apply to the areas of another match.
    return [...new Set(matches)].flatMap((match) => {
      const { reads, writes } = areasOf(rule, [match], user);
      const where = fillConditions(rule.where, { claims, match, nowMs, user }) as NonNullable<Grant<Claims>["where"]>;
      const writable = Object.fromEntries(Object.entries(where).filter(([kind]) => kinds.includes(kind)));
      return [
        ...(kinds.length > 0 ? [{ reads, writes, kinds, where: writable, onDemand }] : []),
        // A read-only kind may be covered through a writable parent.
        ...(readOnlyKinds.length > 0
          ? [{ reads, writes: [], kinds: [...kinds, ...readOnlyKinds], where, onDemand }]
          : []),
      ];
    });
  });

const areasOf = (rule: ClaimRule, matches: readonly string[], user: string) => {
  const fill = (areas: readonly string[] = []): string[] =>
    matches.flatMap((match) =>
      areas.map((area) => area.replace(/\{(match|user)\}$/, (_, name) => (name === "user" ? user : match))),
    );
  const writes = fill(rule.writes);
  return { reads: [...fill(rule.reads), ...writes], writes };
};

export const readClaim = (claims: Claims, path: string | readonly string[]): unknown =>
  [path].flat().reduce<unknown>((at, name) => (isRecord(at) && Object.hasOwn(at, name) ? at[name] : undefined), claims);

/** Returns the text of the `*` for each value of the claim that matches. The text is empty if the rule has no `*`. */
const findMatches = ({ claim, match = "", matchKeys = false }: ClaimRule, claims: Claims): string[] => {
  if (claim === undefined) return [""];
  const texts = readValues(claims, [claim].flat(), matchKeys);
  const [start = "", end] = match.split("*");
  if (end === undefined) return texts.includes(start) ? [""] : [];
  return texts
    .filter((text) => text.length > start.length + end.length && text.startsWith(start) && text.endsWith(end))
    .map((text) => text.slice(start.length, text.length - end.length));
};

/** Returns the values that a rule can compare. A claim that is absent, `null` or an empty array has none. */
const readValues = (claims: Claims, path: readonly string[], matchKeys: boolean): string[] => {
  const refuse = (problem: string): Refusal =>
    new Refusal("unreadable_claim", `The token's claim ${JSON.stringify(path.length > 1 ? path : path[0])} ${problem}`);
  let found: unknown = claims;
  for (const name of path) {
    if (isBlank(found)) break;
    if (!isRecord(found)) throw refuse("is nested in a value that is not an object. Correct the rule's claim.");
    found = readClaim(found, name);
  }
  const isScope = ["scope", "scp"].includes(String(path));
  const values: unknown[] = isScope && typeof found === "string" ? found.split(" ") : [found].flat();
  const objects = matchKeys ? values.filter(isRecord) : [];
  const keys = objects.flatMap((object) => Object.keys(object).filter((key) => object[key]));
  const texts = [...values.filter(isComparable).map(String), ...keys];
  if (texts.length > 0) return texts;
  if (isWithheld(claims, path[0] ?? ""))
    throw refuse("is withheld, probably because it has too many values. Make the issuer send fewer values.");
  if (isBlank(found) || objects.length > 0) return [];
  if (values.some(isRecord)) throw refuse("holds an object. To match the object's keys, set match_keys in the rule.");
  throw refuse("has no value that a rule can read. Make the issuer send strings, booleans or numbers below 2^53.");
};

const isBlank = (value: unknown): boolean =>
  value === undefined || value === null || (Array.isArray(value) && value.length === 0);

/** `_claim_names` is from OpenID Connect Core, section 5.6.2. Microsoft Entra ID also uses `hasgroups`. */
const isWithheld = (claims: Claims, name: string): boolean =>
  readClaim(claims, ["_claim_names", name]) !== undefined || (name === "groups" && String(claims.hasgroups) === "true");
