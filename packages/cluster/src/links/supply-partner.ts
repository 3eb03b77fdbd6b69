import { isCaller, type MembershipService } from "@concordat/membership";
import type { Replica } from "@concordat/replica";
import type { PartnerSet } from "./partner-set.js";

/**
 * Hands the connections of partners to the replica. It supplies everything to a partner that it does not know as a
 * site, and the listener learns of members at another moment than it does. So a caller gets in only while the replica
 * has it as what the members say it is. It calls again by itself.
 */
export const supplyWith =
  (replica: Replica, partners: PartnerSet, membership: Pick<MembershipService, "sites">): Replica["accept"] =>
  (channel) => {
    const { partner: name } = channel;
    if (isCaller(name)) {
      const known = replica.status().partners.find(({ origin }) => origin === name);
      const isSite = membership.sites.some(({ origin }) => origin === name);
      if (known === undefined || (known.site !== undefined) !== isSite) return channel.close();
    }
    return replica.accept(partners.limited(channel));
  };
