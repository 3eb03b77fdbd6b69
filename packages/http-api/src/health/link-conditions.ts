import type { LinkReport, PartnerStatus, ReplicaStatus } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import { isWell, type Trouble } from "./condition-kinds.js";
import { DEFAULT_THRESHOLDS, type HealthFacts } from "./health-facts.js";
import { isInTouch, isNew } from "./in-touch.js";
import { withLocalTimes } from "./lifetime.js";
import { clockAdvice } from "./odd-clock.js";
import { doing, oneWay, type Remedy, run, runOn, type Step } from "./remedy.js";
import { heardBy } from "./site-conditions.js";

const REFRESH = "refresh-replication-consumer";

/**
 * Returns the problem with each link, without considering the other links. `me` is the origin that partners use for
 * this node.
 */
export const linkConditions = ({ status, node }: HealthFacts, me: string): readonly Condition[] => {
  const skewSeconds = (node?.thresholds ?? DEFAULT_THRESHOLDS).clockSkewSeconds;
  return status.partners
    .filter(({ state }) => !isWell(state))
    .map((partner) => linkCondition({ partner, status, me, skewSeconds }));
};

/** Returns the problem, if any, that a stopped node found when it probed a partner. */
export const probedCondition = (report: LinkReport, origin: string, me: string): Condition | undefined => {
  const partner = { ...report, origin, type: "mutual-pull" } as PartnerStatus;
  const totals = { liveEntries: 1, tombstones: 0, recordBytes: 0 };
  const status = { partners: [partner], totals } as unknown as ReplicaStatus;
  return linkConditions({ status }, me)[0];
};

interface Link {
  readonly partner: PartnerStatus;
  readonly status: ReplicaStatus;
  readonly me: string;
  readonly skewSeconds: number;
}

const linkCondition = (link: Link): Condition => {
  const { partner, status, skewSeconds } = link;
  const { origin, state, reason, message } = partner;
  if (reason === "left-out")
    return conditionOf(partner, "writes-left-out", message, heardBy(partner.site ? link.me : origin));
  const condition = conditionOf(partner, state as Trouble, withLocalTimes(message), REMEDIES[state as Trouble](link));
  if ((state === "refresh-required" || state === "duplicate-server-uuid") && !isInTouch(status))
    return { ...condition, severity: "unready" };
  if (state === "clock-skew" && reason !== "stamped-ahead")
    return { ...condition, ...clockAdvice(condition.message, status, partner, skewSeconds, false) };
  // An earlier pull succeeded, so the partner must once have belonged to this domain.
  if (state !== "domain-mismatch" || partner.lastPullAtMicros === undefined) return condition;
  const replaced = `${origin} now has a different database, possibly because it lost its disk. This node keeps its own data.`;
  return { ...condition, code: "partner-database-replaced", message: replaced };
};

const refreshHere = ({ partner }: Link): Step => run(REFRESH, "--from", partner.origin);

/**
 * Returns the step that refreshes the partner from this node. On a `pull` link this node never supplies the partner, so
 * the step refreshes this node instead.
 */
const refreshThere = (link: Link): Step =>
  link.status.site
    ? repairedHub(link)
    : link.partner.type === "pull"
      ? refreshHere(link)
      : runOn(link.partner.origin, REFRESH, "--from", link.me);

/** A site stores only part of the data, so a full node cannot be refreshed from a site. */
const repairedHub = ({ partner: { origin } }: Link): Step =>
  doing("replace-file", `restore a backup on ${origin}, or refresh it from another full node`, origin);

/**
 * The remedy for two databases in the same domain that cannot replicate with each other. The operator has to choose
 * which database to keep.
 */
const decided = (link: Link): Remedy =>
  link.partner.type === "pull"
    ? oneWay(refreshHere(link))
    : [
        {
          when: `to keep the data on ${link.partner.origin} (entries that only this node has are saved to a file)`,
          steps: [refreshHere(link)],
        },
        { when: "to keep this node's data", steps: [refreshThere(link)] },
      ];

const replaced = (words: string, origin: string): Remedy => oneWay(doing("replace-program", words, origin));

const REMEDIES: Readonly<Record<Trouble, (link: Link) => Remedy>> = {
  "refresh-required": (link) => oneWay(refreshHere(link)),
  "no-overlap": decided,
  /** The two databases belong to different domains. */
  "domain-mismatch": (link) => {
    const { partner, me, status } = link;
    const { origin, type, peer } = partner;
    if (isNew(status)) {
      // If several partners belong to the same domain, a single refresh from any of them is enough.
      const first = status.partners.find(
        ({ state, peer: other }) => state === "domain-mismatch" && other?.domainUuid === peer?.domainUuid,
      );
      return oneWay(run(REFRESH, "--from", first?.origin ?? origin));
    }
    if (status.site)
      return [
        { when: `if ${origin} has lost its database`, steps: [repairedHub(link)] },
        {
          when: `to start over with the data on ${origin} (this site's entries are saved to a file)`,
          steps: [run(REFRESH, "--from", origin, "--discard-local-changes")],
        },
      ];
    const here = run(REFRESH, "--from", origin, "--keep-local-changes");
    if (type === "pull") return oneWay(here);
    return [
      {
        when: "to merge both databases under this node's domain",
        steps: [runOn(origin, REFRESH, "--from", me, "--keep-local-changes")],
      },
      { when: `to merge them under the domain of ${origin}`, steps: [here] },
    ];
  },
  /** A node repairs a fork automatically if it pulls from the partner. */
  "duplicate-server-uuid": (link) => {
    const { partner, me } = link;
    const { origin, type } = partner;
    const when = "if this does not resolve automatically once the two nodes can compare their histories";
    if (type !== "allow-pull") return [{ when, steps: [refreshHere(link)] }];
    return oneWay(
      doing("edit-configuration", `set type = "mutual-pull" in the table for ${origin} in server.toml`),
      run("reload"),
      doing("edit-configuration", `do the same for ${me} in the server.toml of ${origin}`, origin),
      runOn(origin, "reload"),
    );
  },
  unwilling: (link) => {
    const { origin, reason } = link.partner;
    if (reason === "paused-there") return oneWay(runOn(origin, "resume", link.me));
    if (reason === "partner-lags" || reason === "partner-empty") return oneWay(refreshThere(link));
    return oneWay(
      doing("wait", `wait for the next attempt, and run \`concordat doctor\` on ${origin} if this persists`),
    );
  },
  /**
   * This remedy is for changes with future timestamps. If a clock is currently wrong, `clockAdvice` identifies that
   * clock.
   */
  "clock-skew": ({ partner }) =>
    oneWay(
      runOn(partner.origin, "status"),
      doing("wait", "follow the advice in the output, because that node has changes with incorrect timestamps"),
    ),
  paused: ({ partner }) => oneWay(run("resume", partner.origin)),
  "name-not-resolved": ({ partner }) =>
    oneWay(doing("edit-configuration", `correct ${partner.origin} in server.toml`), run("reload")),
  unreachable: ({ partner: { origin, reason } }) => {
    if (reason === "stalled") return KEEP_CONNECTIONS_OPEN;
    const words = `check that ${origin} is running and still has this origin, and that its bindaddress and firewall allow this node to connect`;
    return oneWay(doing("make-reachable", words, origin));
  },
  "certificate-not-pinned": ({ partner }) => pinnedHere(partner.origin),
  /** The partner's configuration pins a different certificate for this node, or has no table for it. */
  "certificate-refused": ({ partner: { origin }, me }) => [
    {
      when: `if ${origin} should remain a partner`,
      steps: [run("show-replication-certificate"), ...pinnedThere([origin], me)],
    },
    {
      when: "otherwise",
      steps: [doing("edit-configuration", "remove its table from this node's server.toml"), run("reload")],
    },
  ],
  "certificate-expired": ({ partner }) => renewedThere(partner.origin),
  "certificate-missing": ({ partner: { origin } }) =>
    replaced(
      `check which service is listening at ${origin}, and that no firewall or proxy intercepts TLS on the way`,
      origin,
    ),
  "storage-full": () => FREE_DISK_SPACE,
  "protocol-error": ({ partner: { origin } }) =>
    replaced(
      `run the same version on this node and ${origin}, and report a bug with both logs if the problem persists`,
      origin,
    ),
};

export const KEEP_CONNECTIONS_OPEN = oneWay(
  doing(
    "make-reachable",
    "check the network for a proxy or firewall that limits the size or duration of connections (a connection must last long enough to carry the largest entry)",
  ),
);

export const FREE_DISK_SPACE = oneWay(
  doing("make-room", "free up disk space or enlarge the disk (the node recovers automatically, and no data is lost)"),
);

/** Returns the remedy that pins the partner's certificate on this node. */
export const pinnedHere = (origin: string, isStopped = false): Remedy =>
  oneWay(
    runOn(origin, "show-replication-certificate"),
    doing("pin-certificate", `copy the printed certificate into this node's server.toml, in the table of ${origin}`),
    run(isStopped ? "server" : "reload"),
  );

/**
 * Returns the steps that pin this node's certificate on the given partners. An earlier step must have printed the
 * certificate.
 */
export const pinnedThere = (origins: readonly string[], me: string): readonly Step[] => [
  ...origins.map((origin) => {
    const words = `copy the printed certificate into the server.toml of ${origin}, in the table of ${me}`;
    return doing("pin-certificate", words, origin);
  }),
  ...origins.map((origin) => runOn(origin, "reload")),
];

export const renewedThere = (origin: string, isStopped = false): Remedy =>
  oneWay(
    runOn(origin, "renew-replication-certificate", "--now"),
    ...pinnedHere(origin, isStopped).flatMap(({ steps }) => steps),
  );
