import type { ReplicaStatus, SiteOptions } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import type { HealthFacts } from "./health-facts.js";
import { doing, oneWay, type Remedy, run, type Step, type Way } from "./remedy.js";

/** Formats a site's areas, as in `reads all, shop-7; writes shop-7`. */
export const areasText = ({ gives, reads, writes }: Pick<SiteOptions, "gives" | "reads" | "writes">): string => {
  if (isRetiring({ reads })) return "has no areas (retired)";
  const text = `reads ${reads.join(", ")}; writes ${writes.join(", ") || "nothing"}`;
  return gives?.length ? `${text}; gives to ${gives.join(", ")}` : text;
};

/**
 * Returns whether a site has been asked to retire. A retiring site has access only to reserved areas, which contain no
 * entries.
 */
export const isRetiring = ({ reads }: Pick<SiteOptions, "reads">): boolean =>
  reads.length > 0 && reads.every((area) => area.startsWith("x.concordat/"));

/**
 * Returns a condition if this node is a site without a full node. Also returns a condition if this node is a full node
 * where writes from sites are waiting for an operator to accept or reject them.
 */
export const siteConditions = ({
  status: { partners, site, waitingWrites },
  node,
}: HealthFacts): readonly Condition[] => {
  if (site && node && node.removal === undefined && !node.lacksIdentity && partners.length === 0) {
    const remedy = oneWay(
      doing("make-reachable", "check that a full node is running, and that `concordat members` on it lists this site"),
    );
    return [conditionOf(site.follows, "unreachable", "No full node accepts this site as a member.", remedy)];
  }
  return waitingWrites
    ? [
        waitingCondition(
          waitingWrites,
          partners.some((one) => one.site === undefined),
        ),
      ]
    : [];
};

const SITES_NAMED_MAX = 3;

const RECONNECTED: Way = {
  when: "if this node is out of sync with another full node",
  steps: [doing("make-reachable", "reconnect the two nodes (the changes may then be applied automatically)")],
};

const waitingCondition = (
  { entries, sites }: NonNullable<ReplicaStatus["waitingWrites"]>,
  hasFullPartner: boolean,
): Condition => {
  const from = sites.length > SITES_NAMED_MAX ? `${sites.length} sites` : sites.join(", ");
  const what = entries === 1 ? "1 entry" : `${entries.toLocaleString("en")} entries`;
  const review = run("conflicts", "list");
  const resolve = (side: string): Step => run("conflicts", "resolve", "--kind", "waiting", "--keep", side);
  return conditionOf(
    "node",
    "writes-waiting",
    `Changes to ${what} from ${from} are waiting for a decision, because the site is not allowed to make them, or their change IDs are doubtful.`,
    [
      ...(hasFullPartner ? [RECONNECTED] : []),
      { when: "to accept the changes", steps: [review, resolve("loser")] },
      { when: "to reject the changes", steps: [review, resolve("winner")] },
    ],
  );
};

/**
 * Returns the remedy for when a full node does not accept a site's writes. The full node accepts the site's writes to
 * an entry once it has received the change that moved the entry to the site's area.
 */
export const heardBy = (fullNode: string): Remedy =>
  oneWay(
    doing(
      "make-reachable",
      `check that ${fullNode} is in sync with the other full nodes (replication then continues automatically)`,
    ),
  );

/**
 * Adds a site's areas to any `invite` command in the remedy, so that the site rejoins with the same areas. A retired
 * site has no areas, so the operator has to specify them.
 */
export const withAreas = (condition: Condition, { partners, site: own }: ReplicaStatus): Condition => {
  const invitingSite = (way: Way): Way => {
    const join = way.steps.find(({ argv }) => argv?.[1] === "join");
    const site = join && (join.on === undefined ? own : partners.find(({ origin }) => origin === join.on)?.site);
    if (site === undefined) return way;
    const { attribute = "area" } = site;
    const { gives, reads, writes } = isRetiring(site)
      ? { gives: undefined, reads: ["AREAS"], writes: ["AREAS"] }
      : site;
    const options = [
      ...["--reads", reads.join()],
      ...(writes.length > 0 ? ["--writes", writes.join()] : []),
      ...(gives?.length ? ["--gives", gives.join()] : []),
      ...(attribute === "area" ? [] : ["--attribute", attribute]),
    ];
    // A condition may reuse the remedy of its link, which already lists the areas.
    const steps = way.steps.map((step) =>
      step.argv?.[1] === "invite" && !step.argv.includes("--reads")
        ? { ...step, argv: [...step.argv, ...options] }
        : step,
    );
    return { ...way, steps };
  };
  return { ...condition, remedy: condition.remedy.map(invitingSite) };
};
