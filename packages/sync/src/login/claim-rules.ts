import type { ClaimRule } from "@concordat/config";
import { isRecord } from "@concordat/replica/portable";
import type { Grant } from "../request/sync-options.js";
import type { Claims } from "./key-set.js";

/** Returns the grants of the rules that match a token's claims. */
export const applyRules = (rules: readonly ClaimRule[], claims: Claims, user: string): Grant<Claims>[] =>
  rules.flatMap((rule) => {
    const matches = findMatches(rule, claims);
    const fill = (areas: readonly string[] = []): string[] =>
      matches.flatMap((match) =>
        areas.map((area) => area.replace(/\{(match|user)\}$/, (_, name) => (name === "user" ? user : match))),
      );
    const writes = fill(rule.writes);
    const reads = [...fill(rule.reads), ...writes];
    const grants = [
      { reads, writes, kinds: rule.kinds ?? [] },
      { reads, writes: [], kinds: rule.readOnlyKinds ?? [] },
    ];
    return grants.filter(({ kinds }) => kinds.length > 0 && matches.length > 0);
  });

export const readClaim = (claims: Claims, path: string | readonly string[]): unknown =>
  [path].flat().reduce<unknown>((at, name) => (isRecord(at) && Object.hasOwn(at, name) ? at[name] : undefined), claims);

/** Returns the text of the `*` for each value of the claim that matches. The text is empty if the rule has no `*`. */
const findMatches = ({ claim, match = "" }: ClaimRule, claims: Claims): string[] => {
  if (claim === undefined) return [""];
  const found = readClaim(claims, claim);
  const values = String(claim) === "scope" && typeof found === "string" ? found.split(" ") : [found].flat();
  const texts = values.filter(isComparable).map(String);
  const [start = "", end] = match.split("*");
  if (end === undefined) return texts.includes(start) ? [""] : [];
  return texts
    .filter((text) => text.length > start.length + end.length && text.startsWith(start) && text.endsWith(end))
    .map((text) => text.slice(start.length, text.length - end.length));
};

/** A number beyond the safe range has been rounded, and could name somebody else's area. */
const isComparable = (value: unknown): boolean =>
  typeof value === "number" ? Math.abs(value) <= Number.MAX_SAFE_INTEGER : ["string", "boolean"].includes(typeof value);
