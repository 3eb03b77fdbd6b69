import type { ReplicaStatus } from "@concordat/replica";
import { localTimeText } from "@concordat/replica/text";
import { type Condition, conditionOf } from "./condition.js";
import type { NodeFacts, RemovalFacts } from "./health-facts.js";
import { doing, oneWay, run, runOn, type Step } from "./remedy.js";
import { isRetiring } from "./site-conditions.js";

/** Returns the problems with this node's membership in the cluster that it joined with a token. */
export const membershipConditions = (node: NodeFacts, { partners, site }: ReplicaStatus): readonly Condition[] => {
  const { copiedCallers = [], isCopied, isInUseElsewhere, origin = "", original, removal, succession } = node;
  return [
    ...copiedCallers.map((name) => copiedDisk(name, { origin: name }, [run("invite"), runOn(name, "join", "TOKEN")])),
    ...(isCopied
      ? [copiedDisk(origin, "node", joinAgain(partners[0]?.origin ?? "another member"))]
      : original !== undefined || isInUseElsewhere
        ? [copied(original, node.administrator)]
        : []),
    ...(removal ? [ended(removal, origin, site)] : []),
    ...(node.lacksIdentity ? [withoutIdentity(site)] : []),
    ...(succession ? [leaderless(succession.successor, site !== undefined)] : []),
  ];
};

/** Creates the `copied-disk` condition, either for the cloned node or for a node that it connects to. */
const copiedDisk = (name: string, subject: Parameters<typeof conditionOf>[0], steps: readonly Step[]): Condition => {
  const message = `Two machines connect as ${name}, because they were cloned from the same disk.`;
  const remedy = [{ when: "on only one of the two machines", steps }];
  return { ...conditionOf(subject, "copied-disk", message, remedy), headline: `two machines connect as ${name}` };
};

const copied = (original: string | undefined, inviter = "another member"): Condition => {
  if (original === undefined) {
    const message =
      "Other members know this node under a different origin or certificate, because its disk was cloned or restored.";
    return conditionOf("node", "membership-copied", message, oneWay(...joinAgain(inviter)));
  }
  const message = `This node is a clone of the machine that answers at ${original}.`;
  const remedy = oneWay(
    runOn(inviter, "invite"),
    doing("replace-program", "stop this node"),
    run("join", "TOKEN", "--origin", "repl://ITS-NAME:8444"),
  );
  return conditionOf("node", "membership-copied", message, remedy, "unready");
};

const ended = (
  { atMs, by = "an administrator" }: RemovalFacts,
  origin: string,
  site: ReplicaStatus["site"],
): Condition => {
  const time = localTimeText(atMs * 1_000);
  const hasLeft = by === "itself";
  const member = hasLeft ? "an administrator" : by;
  const isRetired = hasLeft && site !== undefined && isRetiring(site);
  const fact = isRetired
    ? `This site was retired at ${time}. It has sent its remaining writes and erased its data.`
    : hasLeft
      ? `This node left its cluster at ${time}.`
      : `This node was removed from the cluster by ${by} at ${time}.`;
  const message = site ? `${fact} It rejects all writes.` : fact;
  // A site stores only part of the data and receives its write permissions from the cluster, so it cannot run
  // standalone.
  const otherwise = site
    ? { when: "if the site is no longer needed", steps: [run("stop")] }
    : { when: "to keep running it as a standalone node", steps: [run("members", "remove", origin)] };
  const remedy = [{ when: "to rejoin the cluster", steps: joinAgain(member) }, otherwise];
  return conditionOf("node", "membership-ended", message, remedy, hasLeft ? "note" : "unready");
};

const withoutIdentity = (site: ReplicaStatus["site"]): Condition => {
  const message = "This node was restored without its identity. It has no partner, so its writes reach no other node.";
  const remedy = site
    ? oneWay(
        runOn(site.follows, "members", "remove", "ITS-FORMER-NAME"),
        runOn(site.follows, "invite", "--name", "ITS-FORMER-NAME"),
        run("join", "TOKEN"),
      )
    : [
        {
          when: "if another full node has survived",
          steps: [runOn("an administrator", "invite"), run("join", "TOKEN", "--keep-local-changes")],
        },
        { when: "to found a new cluster, which any other nodes must join again", steps: [run("invite")] },
      ];
  return conditionOf("node", "identity-missing", message, remedy);
};

/** A site cannot become an administrator, but has to approve the node that does. */
const RECOVERED_ELSEWHERE = oneWay(
  runOn("a full node", "members", "recover", "--yes"),
  doing("decide", "run `concordat status` on this site, and follow its instructions to approve that node"),
);

const leaderless = (successor: string | undefined, isSite: boolean): Condition => {
  if (successor === undefined) {
    const message = "The cluster has no administrator, so nodes cannot be invited, approved or removed.";
    const remedy = isSite ? RECOVERED_ELSEWHERE : oneWay(run("members", "recover", "--yes"));
    return conditionOf("node", "administrator-missing", message, remedy);
  }
  const message =
    `${successor} made itself an administrator because the cluster had none left, and is waiting for this node's ` +
    "approval.";
  return conditionOf("node", "administrator-missing", message, oneWay(run("members", "approve", successor)));
};

const joinAgain = (member: string) => [runOn(member, "invite"), run("join", "TOKEN")];
