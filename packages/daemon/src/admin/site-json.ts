import type { SiteContactJson, SiteJson } from "@concordat/http-api/json";
import type { FleetSite, SiteContact } from "@concordat/membership";

export const siteJson = ({ name, areas: { gives, ...areas }, contact }: FleetSite): SiteJson => ({
  name,
  areas: { ...areas, ...(gives && { gives }) },
  ...contactJson(contact),
});

export const contactJson = (contact: SiteContact): SiteContactJson => {
  const { isOnline, lastSeenAtMs, writesArrivedUntilMs, follows, version, writesWaitingAt, expectEveryMs } = contact;
  return {
    isOnline,
    ...(lastSeenAtMs !== undefined && { lastSeenAt: new Date(lastSeenAtMs).toISOString() }),
    ...(writesArrivedUntilMs !== undefined && { writesArrivedUntil: new Date(writesArrivedUntilMs).toISOString() }),
    ...(follows !== undefined && { follows }),
    ...(version !== undefined && { version }),
    writesWaitingAt,
    ...(expectEveryMs !== undefined && { expectEverySeconds: expectEveryMs / 1_000 }),
    isOverdue: contact.isOverdue,
  };
};
