import type { PartnerStatus } from "@concordat/replica";
import { localTimeText } from "@concordat/replica/text";
import { type Condition, conditionOf } from "./condition.js";
import type { NodeFacts, RemovalFacts } from "./health-facts.js";
import { doing, oneWay, run, runOn, type Step } from "./remedy.js";

/** Returns the problems with this node's membership in the cluster that it joined with a token. */
export const membershipConditions = (node: NodeFacts, partners: readonly PartnerStatus[]): readonly Condition[] => {
  const { copiedCallers = [], isCopied, isInUseElsewhere, origin = "", original, removal, succession } = node;
  return [
    ...copiedCallers.map((name) => copiedDisk(name, { origin: name }, [run("invite"), runOn(name, "join", "TOKEN")])),
    ...(isCopied
      ? [copiedDisk(origin, "node", joinAgain(partners[0]?.origin ?? "another member"))]
      : original !== undefined || isInUseElsewhere
        ? [copied(original)]
        : []),
    ...(removal ? [ended(removal, origin)] : []),
    ...(succession ? [leaderless(succession.successor)] : []),
  ];
};

/** Creates the `copied-disk` condition, either for the cloned node or for a node that it connects to. */
const copiedDisk = (name: string, subject: Parameters<typeof conditionOf>[0], steps: readonly Step[]): Condition => {
  const message = `two machines connect as ${name}: both run on copies of one disk`;
  return conditionOf(subject, "copied-disk", message, [{ when: "on one of the two machines alone", steps }]);
};

const copied = (original: string | undefined): Condition => {
  if (original === undefined) {
    const message = "other members know this node by another origin or certificate: its disk was copied, or put back";
    return conditionOf("node", "membership-copied", message, oneWay(...joinAgain("another member")));
  }
  const message = `another machine answers at ${original} as this node: this one is a copy of it`;
  const remedy = oneWay(
    runOn("another member", "invite"),
    doing("replace-program", "stop this node"),
    run("join", "TOKEN", "--origin", "repl://ITS-NAME:8444"),
  );
  return conditionOf("node", "membership-copied", message, remedy, "unready");
};

const ended = ({ atMs, by = "an administrator" }: RemovalFacts, origin: string): Condition => {
  const time = localTimeText(atMs * 1_000);
  const hasLeft = by === "itself";
  const member = hasLeft || by === "an administrator" ? "a member" : by;
  const message = hasLeft
    ? `this node left its topology at ${time}`
    : `${by} removed this node from the topology at ${time}`;
  const remedy = [
    { when: "if it is to be a member again", steps: joinAgain(member) },
    { when: "if it is to stay on its own", steps: [run("members", "remove", origin)] },
  ];
  return conditionOf("node", "membership-ended", message, remedy, hasLeft ? "note" : "unready");
};

const leaderless = (successor: string | undefined): Condition => {
  if (successor === undefined) {
    const message = "the topology has no administrator: nobody can invite, approve or remove nodes";
    return conditionOf("node", "administrator-missing", message, oneWay(run("members", "recover", "--yes")));
  }
  const message = `${successor} made itself an administrator, since none was left, and waits for this node's approval`;
  return conditionOf("node", "administrator-missing", message, oneWay(run("members", "approve", successor)));
};

const joinAgain = (member: string) => [runOn(member, "invite"), run("join", "TOKEN")];
