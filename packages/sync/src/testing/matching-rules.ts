import type { Replica } from "@concordat/replica";
import { kindsInForce } from "@concordat/replica/sync";
import type { Grant, Rights } from "../index.js";

const EVERYTHING = { $meta: { uuid: { ne: "00000000-0000-4000-8000-000000000000" } } };

/**
 * With `CONCORDAT_MATCHING_RULES=true`, gives every grant a rule that matches everything. A scenario without moves must
 * then pass unchanged. Children that always have a parent are covered through that parent.
 */
export const withMatchingRules = <All>(rights: Rights<All> | undefined, replica: Replica): Rights<All> | undefined => {
  // biome-ignore lint/style/noRestrictedGlobals: the switch applies to every scenario in the process.
  if (!rights || process.env.CONCORDAT_MATCHING_RULES !== "true") return rights;
  const withRule = ({ kinds, onDemand, reads, writes }: Grant<All>): Grant<All> => {
    const hasParent = (name: string): boolean => {
      const { attributes, targets } = kindsInForce(replica).byName.get(name) ?? {};
      return [...(attributes?.values() ?? [])].some(
        ({ name, rules }) => rules.belongs && rules.required && kinds.includes(targets?.get(name) as never),
      );
    };
    const where = Object.fromEntries(kinds.filter((name) => !hasParent(name)).map((name) => [name, EVERYTHING]));
    return { kinds, onDemand, reads, writes, where: where as never };
  };
  return { ...rights, reads: [], writes: [], kinds: [], grants: [rights, ...(rights.grants ?? [])].map(withRule) };
};
