import type { Loss } from "../api/replica-status.js";
import { chooseUnlisted, type StoredLoss, withLoss } from "./losses.js";

/** One loss lists this many attributes. Further attributes are only counted. */
export const LISTED_MAX = 100;

/** A site's report truncates long messages. */
const NAMED_MAX = 3;

export type UnorderedWrite = NonNullable<Loss["unorderedWrites"]>[number];

/**
 * Adds a write to the losses. Any client can cause such findings, so they share one loss until it is acknowledged.
 *
 * @param createLoss returns the ID and the time for a new loss.
 * @param isShared whether all full nodes make this finding.
 */
export const withUnorderedWrite = (
  losses: readonly StoredLoss[],
  write: UnorderedWrite,
  createLoss: () => Loss,
  isShared = false,
): readonly StoredLoss[] => {
  const open = findOpen(losses, isShared);
  const isSame = ({ attribute, user, uuid }: UnorderedWrite): boolean =>
    uuid === write.uuid && attribute === write.attribute && user === write.user;
  if (open?.unorderedWrites?.some(isSame)) return losses;
  const all = [...(open?.unorderedWrites ?? []), write];
  const dropped = all.length > LISTED_MAX ? chooseUnlisted(all, all) : undefined;
  const unorderedWrites = all.filter((one) => one !== dropped);
  const unlistedWrites = (open?.unlistedWrites ?? 0) + (dropped ? 1 : 0);
  const loss = {
    ...(open ?? createLoss()),
    message: describeUnorderedWrites(unorderedWrites, unlistedWrites),
    unorderedWrites,
    ...(unlistedWrites > 0 && { unlistedWrites }),
  };
  return open ? losses.map((one) => (one === open ? loss : one)) : withLoss(losses, loss);
};

/** Counts further writes in the loss that `withUnorderedWrite` has opened, without listing them. */
export const withUnlistedWrites = (
  losses: readonly StoredLoss[],
  count: number,
  isShared = false,
): readonly StoredLoss[] => {
  const open = findOpen(losses, isShared);
  const unlistedWrites = (open?.unlistedWrites ?? 0) + count;
  const message = describeUnorderedWrites(open?.unorderedWrites ?? [], unlistedWrites);
  return losses.map((one) => (one === open ? { ...one, message, unlistedWrites } : one));
};

/** Records that the open loss has a finding which other nodes may list under `id`. */
export const withSharedId = (losses: readonly StoredLoss[], id: string): readonly StoredLoss[] => {
  const open = findOpen(losses, true);
  const sharedIds = [...new Set(open?.sharedIds).add(id)].slice(0, LISTED_MAX);
  return losses.map((one) => (one === open ? { ...one, sharedIds } : one));
};

/** Only a shared finding joins a loss with a shared ID, because an operator may review that loss on another node. */
const findOpen = (losses: readonly StoredLoss[], isShared: boolean): StoredLoss | undefined =>
  losses.find(
    ({ id, isAcknowledged, sharedIds, unorderedWrites }) =>
      unorderedWrites && !isAcknowledged && (isShared || !sharedIds?.includes(id)),
  );

export const describeUnorderedWrites = (writes: readonly UnorderedWrite[], unlistedCount = 0): string => {
  const named = writes
    .slice(0, NAMED_MAX)
    .map(({ attribute, user, uuid }) => `${JSON.stringify(attribute)} of entry ${uuid} (user ${JSON.stringify(user)})`);
  const moreCount = writes.length + unlistedCount - named.length;
  return (
    `A resent write may be out of order in ${named.join(", ")}${moreCount > 0 ? ` and ${moreCount} more` : ""}. ` +
    "Read the entry, ask the user which value is right, and correct the value if necessary." +
    (moreCount > 0
      ? ` The log names further attributes, and the status lists up to ${LISTED_MAX} in "unorderedWrites".`
      : "")
  );
};
