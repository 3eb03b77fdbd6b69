import type { Condition } from "./condition.js";
import type { ConditionCode } from "./condition-kinds.js";
import type { PinFacts } from "./health-facts.js";
import { KEEP_CONNECTIONS_OPEN } from "./link-conditions.js";
import { doing, oneWay, type Remedy, run, runOn } from "./remedy.js";

/** Members exchange their certificates automatically, unless one of them has lost its membership. */
const rejoined = (origin: string): Remedy => [
  {
    when: "if the certificates are not exchanged automatically within half a minute",
    steps: [run("invite"), runOn(origin, "join", "TOKEN")],
  },
];

/**
 * If administrators were replaced on both sides of a partition, the members on one side reject the members on the other
 * side.
 */
const rejoinedOrJoins = (origin: string): Remedy => [
  ...rejoined(origin),
  {
    when: "if the network is stable, and most members reject this node",
    steps: [runOn(origin, "invite"), run("join", "TOKEN")],
  },
];

const renewed = (origin: string): Remedy => oneWay(runOn(origin, "renew-replication-certificate", "--now"));

/**
 * A member announces its new origin automatically. That fails only if all members have changed their origins at the
 * same time.
 */
const reachedOrRenamed = (origin: string, when: string, words: string): Remedy => [
  { when, steps: [doing("make-reachable", words, origin)] },
  { when: "if its origin has changed", steps: [run("members", "rename", origin, "NEW-ORIGIN")] },
];

/** The remedies for members, which have no table in server.toml to edit. */
const OF_MEMBERS = {
  "certificate-not-pinned": rejoined,
  "certificate-refused": rejoinedOrJoins,
  "certificate-expired": renewed,
  "pin-expired": renewed,
  "pin-not-yet-valid": (origin: string): Remedy =>
    oneWay(doing("set-clock", `correct whichever clock is wrong, on this machine or on ${origin}`, origin)),
  "name-not-resolved": (origin: string): Remedy =>
    reachedOrRenamed(origin, "if the host name is correct", `check that this machine can resolve ${origin}`),
  unreachable: (origin: string): Remedy => {
    const words = `check that ${origin} is running, and that its bindaddress and firewall allow this node to connect`;
    return reachedOrRenamed(origin, "if the origin is correct", words);
  },
  "partner-does-not-pull": (origin: string, me: string): Remedy =>
    oneWay(doing("make-reachable", `check that ${origin} is running and can reach this node at ${me}`, origin)),
} as const satisfies Partial<Record<ConditionCode, (origin: string, me: string) => Remedy>>;

/** The codes of the conditions that have a different remedy for members than for configured partners. */
export type MemberCode = keyof typeof OF_MEMBERS;

/** The conditions that occur when a link still uses a partner's old origin. */
const OF_LEFT_ORIGINS: readonly ConditionCode[] = ["unreachable", "name-not-resolved", "certificate-not-pinned"];

/** Adapts a condition's remedy if the partner is a member or has been renamed. */
export const forItsPartner = (condition: Condition, pins: ReadonlyMap<string, PinFacts>, me: string): Condition => {
  const { code, partner = "", remedy } = condition;
  // A stalled link does connect, so the partner's address is not the problem.
  if (remedy === KEEP_CONNECTIONS_OPEN) return condition;
  const { isMember, movedTo } = pins.get(partner) ?? {};
  if (movedTo !== undefined && OF_LEFT_ORIGINS.includes(code)) {
    const words = `replace ${partner} with ${movedTo} in server.toml`;
    return { ...condition, remedy: oneWay(doing("edit-configuration", words), run("reload")) };
  }
  if (!isMember || !(code in OF_MEMBERS)) return condition;
  return { ...condition, remedy: OF_MEMBERS[code as MemberCode](partner, me) };
};
