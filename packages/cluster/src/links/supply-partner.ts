import { isCaller, type MembershipService } from "@concordat/membership";
import { memberLinksOf, type Replica } from "@concordat/replica";
import type { PartnerSet } from "./partner-set.js";

/**
 * Passes incoming partner connections to the replica.
 *
 * The replica supplies all data to a partner unless the partner is registered as a site. However, the replica and the
 * listener learn about new members at different times, so a new site could be mistaken for a full node. An
 * outbound-only node is therefore admitted only while the replica and the membership agree on whether that node is a
 * site. A rejected node reconnects automatically.
 *
 * @internal
 */
export const supplyWith =
  (replica: Replica, partners: PartnerSet, membership: Pick<MembershipService, "sites">): Replica["accept"] =>
  (channel) => {
    const { partner: name } = channel;
    if (isCaller(name)) {
      const known = memberLinksOf(replica).linkTo(name);
      const isSite = membership.sites.some(({ origin }) => origin === name);
      if (known?.isSite !== isSite) return channel.close();
    }
    return replica.accept(partners.limited(channel));
  };
