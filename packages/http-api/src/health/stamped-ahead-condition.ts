import { type Condition, conditionOf } from "./condition.js";
import type { HealthFacts, NodeFacts } from "./health-facts.js";
import { timeText } from "./lifetime.js";
import { doing, oneWay } from "./remedy.js";

/** Reports changes with future timestamps, and blames the clock if the clock is evidently behind. */
export const stampedAheadConditions = ({ status: { stampedAhead }, node }: HealthFacts): readonly Condition[] => {
  if (stampedAhead === undefined) return [];
  if (node && isClockReset(node)) {
    const message = `This node's clock is behind. It shows ${timeText(node.nowMs)}, but the node has changes from ${timeText(stampedAhead.untilMicros / 1_000)}.`;
    const remedy = oneWay(doing("set-clock", "correct this machine's clock, which is behind"));
    return [{ ...conditionOf("node", "stamped-ahead", message, remedy), headline: "this node's clock is behind" }];
  }
  const remedy = oneWay(doing(stampedAhead.mendedBy === "clocks" ? "set-clock" : "wait", stampedAhead.remedy));
  return [conditionOf("node", "stamped-ahead", stampedAhead.message, remedy)];
};

/** Returns whether the clock shows a time before Concordat existed, or before any node's certificate was created. */
const isClockReset = ({ certificate, nowMs, pins }: NodeFacts): boolean => {
  const certificates = [certificate, ...[...pins.values()].flatMap(({ accepted }) => accepted)];
  const precedesAll = certificates.length > 1 && certificates.every((one) => one && nowMs < one.notBeforeMs);
  return precedesAll || nowMs < Date.UTC(2020, 0);
};
