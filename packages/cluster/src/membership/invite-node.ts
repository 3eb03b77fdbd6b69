import { type Invited, type InviteOptions, MembershipError, type MembershipService } from "@concordat/membership";
import { areaAttributeOf, countAreas, domainRules, type Replica, type StatedRule } from "@concordat/replica";

/**
 * Creates an invitation and its token.
 *
 * @throws MembershipError, with the code `areas_invalid` if the schema makes the area attribute unusable
 * @internal
 */
export const inviteNode = async (
  service: MembershipService,
  replica: Replica,
  options: InviteOptions,
): Promise<Invited> => {
  const inUse = service.areaAttribute ?? areaAttributeOf(replica);
  const attribute = options.reads && (options.attribute ?? inUse ?? "area");
  if (attribute && inUse !== undefined && attribute !== inUse && service.areaAttribute === undefined)
    throw new MembershipError(
      "areas_invalid",
      `This node is configured with the area attribute "${inUse}", not "${attribute}". Omit the attribute.`,
    );
  const rule = domainRules(replica).stated.find((one) => one.attribute === attribute && isUnfitForAreas(one));
  if (rule === undefined) return service.invite(attribute ? { ...options, attribute } : options);
  const remedy = "Remove that setting from the schema, and store the area in each entry.";
  throw new MembershipError("areas_invalid", `${whyUnfit(rule.attribute)} ${remedy}`);
};

/**
 * Returns whether an attribute's settings make it unusable as the area attribute.
 *
 * @internal
 */
export const isUnfitForAreas = ({ rules }: { readonly rules?: Partial<StatedRule["rules"]> | undefined }): boolean =>
  rules?.default !== undefined || (rules?.merge ?? "register") !== "register";

/**
 * Returns the error message for an attribute that cannot be used as the area attribute.
 *
 * @internal
 */
export const whyUnfit = (attribute: string): string =>
  `Sites select entries by the string stored in ${attribute}, so that attribute cannot have a default or a different merge type.`;

/** The maximum number of entries to count. Counting reads every entry, which takes a few seconds at this size. */
const COUNTED_MAX = 1_000_000;

/**
 * Counts the entries that have no area and are therefore stored only on full nodes. Returns `undefined` if there are
 * too many entries to count quickly.
 *
 * @internal
 */
export const entriesWithoutArea = async (replica: Replica, attribute: string): Promise<number | undefined> =>
  replica.status().totals.liveEntries > COUNTED_MAX
    ? undefined
    : ((await countAreas(replica, attribute)).get(undefined) ?? 0);
