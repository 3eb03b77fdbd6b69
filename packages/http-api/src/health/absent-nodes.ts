import type { PartnerStatus, ReplicaStatus } from "@concordat/replica";
import type { Condition } from "./condition.js";
import type { NodeFacts } from "./health-facts.js";
import { commandText, doing, run, type Step, type Way } from "./remedy.js";

interface Cluster {
  /** The origins of the nodes that this node cannot reach, and that may be gone permanently. */
  readonly absent: ReadonlySet<string>;
  /** The origins of the administrators. The list is empty if this node is an administrator, or is not a member. */
  readonly administrators: readonly string[];
  readonly isSite: boolean;
}

/**
 * Returns a function that adapts a condition, so that its remedy runs no command on a node that may be gone.
 *
 * A command that any administrator can run moves to an administrator that is left, or else follows the recovery of the
 * role. Any other command for such a node becomes an instruction that applies only if the node still exists.
 */
export const avoidAbsentNodes = (status: ReplicaStatus, node: NodeFacts): ((condition: Condition) => Condition) => {
  const cluster = {
    absent: findAbsentNodes(status, node),
    administrators: node.administrators ?? [],
    isSite: status.site !== undefined,
  };
  return (condition) => {
    const isAffected = condition.remedy.some(({ steps }) => steps.some((step) => isStranded(step, cluster)));
    if (!isAffected) return condition;
    return { ...condition, remedy: condition.remedy.map((way) => adaptWay(way, condition.partner, cluster)) };
  };
};

/**
 * Orders the administrators by how likely they are to be running, because remedies name the first suitable one. A node
 * may have no recent news of an administrator that it has no link to.
 */
export const preferRunningAdministrators = (status: ReplicaStatus, node: NodeFacts): NodeFacts => {
  if (node.administrators === undefined || node.administrators.length < 2) return node;
  const absent = findAbsentNodes(status, node);
  const isConnected = (origin: string): boolean =>
    status.partners.some((partner) => partner.origin === origin && partner.connected);
  const rankOf = (origin: string): number => (absent.has(origin) ? 2 : isConnected(origin) ? 0 : 1);
  const administrators = node.administrators.toSorted((one, other) => rankOf(one) - rankOf(other));
  return { ...node, administrators, administrator: administrators[0] as string };
};

/** The state of a link is more recent than the outcome of a membership exchange, so the link takes precedence. */
const findAbsentNodes = ({ partners }: ReplicaStatus, { nowMs, pins, unresponsive = [] }: NodeFacts): Set<string> => {
  // A member with an invalid certificate fails every exchange, even while it is running.
  const hasInvalidCertificate = (origin: string): boolean =>
    pins.get(origin)?.accepted.every(({ notAfterMs, notBeforeMs }) => nowMs < notBeforeMs || notAfterMs <= nowMs) ===
    true;
  const absent = new Set(unresponsive.filter((origin) => !hasInvalidCertificate(origin)));
  for (const partner of partners) {
    if (isUnreachable(partner)) absent.add(partner.origin);
    else if (partner.isPulling || !WITHOUT_EVIDENCE.includes(partner.state)) absent.delete(partner.origin);
  }
  return absent;
};

/** The link states that do not show whether the partner is running. */
const WITHOUT_EVIDENCE: readonly PartnerStatus["state"][] = ["supply-only", "never-connected", "away", "paused"];

/** A partner that still pulls from this node is running, even if its own port is closed. */
const isUnreachable = ({ isPulling, reason, state }: PartnerStatus): boolean =>
  !isPulling && (state === "name-not-resolved" || (state === "unreachable" && reason !== "stalled"));

/** Returns whether a step runs a command on an absent node, or on the very node that the command removes. */
const isStranded = ({ act, argv = [], on }: Step, { absent }: Cluster): boolean =>
  act === "run" && on !== undefined && (absent.has(on) || (argv[2] === "remove" && argv[3] === on));

const isAdministration = ({ argv = [] }: Step): boolean =>
  argv[1] === "invite" || argv[1] === "members" || argv.includes("--everywhere");

const adaptWay = (way: Way, subject: string | undefined, cluster: Cluster): Way => {
  const { absent, administrators, isSite } = cluster;
  const needsAdministrator = (step: Step): boolean => isStranded(step, cluster) && isAdministration(step);
  const moveTo = (origin: string | undefined): Step[] =>
    way.steps.map((step) => {
      if (!needsAdministrator(step)) return isStranded(step, cluster) ? asInstruction(step) : step;
      const { on: _, ...local } = step;
      return origin === undefined ? local : { ...local, on: origin };
    });
  const other = administrators.find((origin) => origin !== subject && !absent.has(origin));
  const isLeaderless = other === undefined && administrators.length > 0;
  if (!isLeaderless || !way.steps.some(needsAdministrator))
    return { ...way, steps: moveTo(other ?? "an administrator") };
  const when = `${way.when === undefined ? "if" : `${way.when}, and`} no administrator will return`;
  // A site cannot be an administrator, and a node that has to join again needs an invitation from another node.
  const isElsewhere = isSite || way.steps.some(({ argv, on }) => argv?.[1] === "join" && on === undefined);
  return isElsewhere
    ? { when, steps: [{ ...RECOVER, on: "a full node" }, ...moveTo("that node")] }
    : { when, steps: [RECOVER, ...moveTo(undefined)] };
};

const RECOVER = run("members", "recover", "--yes");

const asInstruction = (step: Step): Step =>
  doing(
    "make-reachable",
    `if ${step.on} still exists, make sure that it is running, and run \`${commandText(step)}\` there`,
    step.on,
  );
