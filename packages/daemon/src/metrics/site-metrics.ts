import { CONDITION_KINDS, type SiteJson, type StatusJson } from "@concordat/http-api/json";
import { type StatusMetric, sample, seconds } from "./status-metrics.js";

/** A snapshot of the cluster's sites, taken for one scrape. */
export interface ScrapedSites {
  readonly domainUuid: string;
  readonly sites: readonly SiteJson[];
  readonly partners: StatusJson["partners"];
}

/**
 * Defines a metric with at most one sample per site. Every full node reports every site, so the `domain` label lets a
 * query combine the nodes of one cluster.
 */
const ofSites = (
  name: string,
  help: string,
  value: (site: SiteJson) => number | undefined,
): StatusMetric<ScrapedSites> => ({
  name,
  help,
  kind: "gauge",
  labels: ["domain", "site"],
  read: ({ domainUuid: domain, sites }) => sites.flatMap((site) => sample(value(site), { domain, site: site.name })),
});

const INFO: StatusMetric<ScrapedSites> = {
  name: "concordat_site_info",
  help:
    "Always 1, labelled with the site's version, the full node that it follows, and the areas that it reads and " +
    "writes.",
  kind: "gauge",
  labels: ["domain", "site", "follows", "version", "reads", "writes"],
  read: ({ domainUuid: domain, sites }) =>
    sites.map(({ name: site, follows = "", version = "", areas }) => ({
      labels: { domain, site, follows, version, reads: areas.reads.join(), writes: areas.writes.join() },
      value: 1,
    })),
};

/** A site can report arbitrary condition codes, so only known codes are used as labels. */
const codeLabel = (code: string): string => (code === "" || Object.hasOwn(CONDITION_KINDS, code) ? code : "unknown");

const PROBLEMS: StatusMetric<ScrapedSites> = {
  name: "concordat_site_problems",
  help:
    "Number of conditions that need attention in the site's last report, labelled with the most severe condition's " +
    "code.",
  kind: "gauge",
  labels: ["domain", "site", "code"],
  read: ({ domainUuid: domain, sites }) =>
    sites.flatMap(({ name: site, health }) => {
      const problems = health?.conditions.filter(({ severity }) => severity !== "note");
      return sample(problems?.length, { domain, site, code: codeLabel(problems?.[0]?.code ?? "") });
    }),
};

const RECEIVED: StatusMetric<ScrapedSites> = {
  name: "concordat_site_received_bytes_total",
  help: "Number of bytes that this node has pulled from the site, including waiting writes.",
  kind: "counter",
  labels: ["domain", "site"],
  read: ({ domainUuid: domain, partners }) =>
    partners
      .filter(({ site }) => site)
      .flatMap(({ bytesReceived, origin }) => sample(bytesReceived, { domain, site: origin })),
};

/** Metrics for all sites in the cluster, including sites that replicate from other full nodes. */
export const SITE_METRICS: readonly StatusMetric<ScrapedSites>[] = [
  INFO,
  RECEIVED,
  ofSites("concordat_site_online", "1 if the site is connected to a full node, otherwise 0.", ({ isOnline }) =>
    Number(isOnline),
  ),
  ofSites(
    "concordat_site_last_seen_timestamp_seconds",
    "Time of the site's last contact with a full node.",
    ({ lastSeenAt }) => seconds(lastSeenAt),
  ),
  ofSites(
    "concordat_site_writes_arrived_timestamp_seconds",
    "Time up to which all of the site's writes have reached a full node.",
    ({ writesArrivedUntil }) => seconds(writesArrivedUntil),
  ),
  ofSites(
    "concordat_site_writes_waiting",
    "1 if writes from the site are waiting for a decision on a full node, otherwise 0.",
    ({ writesWaitingAt }) => Number(writesWaitingAt.length > 0),
  ),
  ofSites(
    "concordat_site_expected_interval_seconds",
    "Expected interval between connections from the site, if configured.",
    ({ expectEverySeconds }) => expectEverySeconds,
  ),
  ofSites(
    "concordat_site_overdue",
    "1 if the site has been offline for longer than expected, otherwise 0.",
    ({ isOverdue }) => Number(isOverdue),
  ),
  PROBLEMS,
  ofSites(
    "concordat_site_disk_free_bytes",
    "Free disk space at the site, according to its last report.",
    ({ health }) => health?.diskFreeBytes,
  ),
  ofSites(
    "concordat_site_unsent_entries",
    "Number of entries with writes that exist only on the site, according to its last report.",
    ({ health }) => health?.unsentEntries,
  ),
];
