import { type Invited, type InviteOptions, MembershipError, type MembershipService } from "@concordat/membership";
import { countAreas, domainRules, type Replica, type StatedRule } from "@concordat/replica";

/** Makes a token. @throws MembershipError, also `areas_invalid` if a rule is in the way of areas. */
export const inviteNode = async (
  service: MembershipService,
  replica: Replica,
  options: InviteOptions,
): Promise<Invited> => {
  const attribute = options.reads && (options.attribute ?? service.areaAttribute ?? "area");
  const rule = domainRules(replica).stated.find((one) => one.attribute === attribute && isUnfitForAreas(one));
  if (rule === undefined) return service.invite(options);
  const remedy = "take that rule back, and write the area into the entries";
  throw new MembershipError("areas_invalid", `${whyUnfit(rule.attribute)}: ${remedy}`);
};

export const isUnfitForAreas = ({ rules }: { readonly rules?: Partial<StatedRule["rules"]> | undefined }): boolean =>
  rules?.default !== undefined || (rules?.merge ?? "register") !== "register";

export const whyUnfit = (attribute: string): string =>
  `sites go by the one text that is stored in ${attribute}, so it can have no default and no other merge kind`;

/** Counting reads every entry, for some seconds at this size. */
const COUNTED_MAX = 1_000_000;

/** How many entries only whole nodes have; `undefined` if there are too many entries to count at once. */
export const entriesWithoutArea = async (replica: Replica, attribute: string): Promise<number | undefined> =>
  replica.status().totals.liveEntries > COUNTED_MAX
    ? undefined
    : ((await countAreas(replica, attribute)).get(undefined) ?? 0);
