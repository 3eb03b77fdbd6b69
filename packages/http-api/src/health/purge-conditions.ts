import type { ReplicaStatus } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import type { NodeFacts } from "./health-facts.js";
import { doing, oneWay, run, runAsAdministrator, runOn, type Step } from "./remedy.js";

/**
 * Reports the partners that delay the purge, the members that `purge_waits_for_partners` cannot wait for, and the
 * members that lack that setting.
 */
export const purgeConditions = ({ partners, purgeWaitsFor }: ReplicaStatus, node?: NodeFacts): Condition[] => {
  if (purgeWaitsFor === undefined) return [];
  const overdue = purgeWaitsFor.filter(({ isOverdue }) => isOverdue);
  const waiting = overdue.map(({ origin, sinceMs }) => {
    const message = `The purge has been waiting for the writes of ${origin} since ${new Date(sinceMs).toISOString()}. This delays the erasure of deleted data.`;
    const isLinked = partners.some((partner) => partner.origin === origin);
    return conditionOf({ origin }, "purge-waiting", message, [
      { when: "if the node will return", steps: [doing("make-reachable", `reconnect ${origin}`)] },
      { when: "if the node is gone permanently", steps: removalSteps(origin, isLinked, node) },
    ]);
  });
  const { purgingEarly = [], unlinkedMembers = [] } = node ?? {};
  return [...waiting, ...unlinkedMembers.map(unlinkedCondition), ...purgingEarly.map(missingSettingCondition)];
};

const removalSteps = (origin: string, isLinked: boolean, node: NodeFacts | undefined): Step[] => {
  if (node?.pins.get(origin)?.isMember) return [runAsAdministrator(node.administrator, "members", "remove", origin)];
  // A node that has lost all of its partners, as in a restore on a new machine, still remembers them.
  const removed = isLinked ? `the table [replication."${origin}"]` : "purge_waits_for_partners";
  return [doing("edit-configuration", `remove ${removed} from server.toml`), run("reload")];
};

const unlinkedCondition = (origin: string): Condition =>
  conditionOf(
    { origin },
    "purge-unlinked",
    `purge_waits_for_partners is set, but this node does not pull from the full member ${origin} regularly. A removed value can return from that member after a long outage.`,
    oneWay(
      doing(
        "edit-configuration",
        `pin ${origin} and this node as each other's partners with type = "mutual-pull", or remove purge_waits_for_partners if they cannot be linked`,
      ),
      run("reload"),
    ),
  );

const missingSettingCondition = (origin: string): Condition =>
  conditionOf(
    { origin },
    "purge-setting-missing",
    `purge_waits_for_partners is set on this node, but not on the full member ${origin}. After a long outage, a removed value can return through that member.`,
    oneWay(
      doing(
        "edit-configuration",
        `set purge_waits_for_partners = true under [replication] on ${origin} (in an application, purgeWaitsForPartners: true)`,
        origin,
      ),
      runOn(origin, "reload"),
    ),
  );
