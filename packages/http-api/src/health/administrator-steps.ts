import type { Condition } from "./condition.js";
import type { NodeFacts } from "./health-facts.js";
import { doing, run, runOn, type Step, type Way } from "./remedy.js";

/**
 * Adapts a remedy for a node that is not an administrator, such as a site. `invite` and `members rename` fail on such a
 * node, so those steps are assigned to an administrator instead. The steps are never assigned to the affected partner,
 * because that partner may have lost its membership. If that partner is the only administrator, the remedy is for this
 * node to rejoin through the partner.
 */
export const forItsRole = (condition: Condition, { administrators }: NodeFacts): Condition => {
  if (administrators === undefined || !condition.remedy.some(needsAdministrator)) return condition;
  const { partner = "", remedy } = condition;
  const other = administrators.find((origin) => origin !== partner);
  const moved = (way: Way): Way[] => {
    if (!needsAdministrator(way)) return [way];
    if (other !== undefined)
      return [{ ...way, steps: way.steps.map((step) => (isForAdministrator(step) ? { ...step, on: other } : step)) }];
    if (!administrators.includes(partner)) return [{ ...way, steps: [NEEDS_ONE, ...way.steps] }];
    const joins = remedy.some(({ steps }) => steps.some(({ argv, on }) => argv?.[1] === "join" && on === undefined));
    const inviter = way.steps.some(isRenaming) ? "the node at its new origin" : partner;
    return joins ? [] : [{ ...way, steps: [runOn(inviter, "invite"), run("join", "TOKEN")] }];
  };
  return { ...condition, remedy: remedy.flatMap(moved) };
};

const NEEDS_ONE = doing("decide", "make a full node an administrator with `concordat members recover`");

const needsAdministrator = ({ steps }: Way): boolean => steps.some(isForAdministrator);

const isForAdministrator = (step: Step): boolean =>
  step.on === undefined && (step.argv?.[1] === "invite" || isRenaming(step));

const isRenaming = ({ argv = [] }: Step): boolean => argv[1] === "members" && argv[2] === "rename";
