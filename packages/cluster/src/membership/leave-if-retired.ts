import { isRetiring, type MembershipService } from "@concordat/membership";
import { holdsValues, type Replica } from "@concordat/replica";
import { outcomeOf } from "@concordat/replica/internal";

/**
 * Completes the retirement of a site: erases its database files and removes it from the cluster. Does nothing on any
 * other node, or while the site still has unsent writes. Call this function regularly.
 *
 * A retiring site is refreshed with an empty copy of the data. It keeps only the entries with changes that have not
 * reached its full node. The site drops each entry's values once the full node has applied them. A site that holds no
 * values can therefore leave without losing data.
 *
 * @returns whether the site has left.
 */
export const leaveIfRetired = async (service: MembershipService, replica: Replica, name: string): Promise<boolean> => {
  const isRetired = (): boolean =>
    service.site !== undefined && [service.site, replica.status().site].every((site) => site && isRetiring(site));
  if (!isRetired()) return false;
  // The damaged or replaced files are the last trace of lost writes, so keep them until an operator has seen the loss.
  const { damage, holes, losses } = replica.status();
  if (damage || holes || losses || (await holdsValues(replica))) return false;
  // The replica erases withdrawn areas in the background, but leaving tells the operator that the erasure is complete.
  const { kind } = await outcomeOf(replica.compact());
  // Leave only while a full node is connected and can be notified, because members refuse connections from a node that
  // has already left.
  const isConnected = replica.status().partners.some(({ connected }) => connected);
  if (kind !== "compacted" || !isConnected || !isRetired()) return false;
  await service.remove(name);
  return true;
};
