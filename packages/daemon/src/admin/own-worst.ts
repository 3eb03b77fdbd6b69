import type { ConditionJson } from "@concordat/http-api/json";

/** The conditions that also appear on a site's own row in `concordat members`, if their partner is a site. */
const ON_SITE_ROW = ["clock-skew", "copied-disk", "partner-does-not-pull", "unwilling"];

/** Returns the code of the node's most severe problem, excluding the problems of its sites. */
export const ownWorst = (
  conditions: readonly Pick<ConditionJson, "code" | "partner" | "severity">[],
  isSite: (origin: string) => boolean,
): string | undefined =>
  conditions.find(({ code, partner, severity }) => {
    if (severity === "note" || code === "site-trouble" || code === "site-silent") return false;
    return !(ON_SITE_ROW.includes(code) && partner !== undefined && isSite(partner));
  })?.code;
