import { CATALOGUE, SHOPS } from "../model/rights.js";
import type { Scalar } from "../model/row.js";
import type { RunContext } from "../world/run-context.js";
import { HOUR_MS } from "../world/test-clock.js";

const HALF_HOUR_MS = HOUR_MS / 2;

/** The attributes with few values, which are therefore worth comparing, sorting and grouping by. */
const MAKERS: Readonly<Record<string, (run: RunContext) => Scalar>> = {
  area: ({ chance }) => chance.pick([...SHOPS, CATALOGUE]),
  number: ({ chance }) => chance.below(5),
  cents: ({ chance }) => chance.below(6) * 100 - 100,
  status: ({ chance }) => chance.pick(["open", "open", "paid", "paid", "void"]),
  // The clocks stay about ten minutes past the hour, so no date is close to the boundary of a retention rule.
  placedAt: ({ chance, nowMs }) =>
    (Math.floor(nowMs / HOUR_MS) + chance.pick([-100, -30, -9, -5, -3, -1, 0, 1, 3])) * HOUR_MS + HALF_HOUR_MS,
  points: ({ chance }) => chance.pick([0, 1, -1, 5]),
  tags: ({ chance }) => `m${1 + chance.below(9)}`,
};

export const hasFewValues = (attribute: string): boolean => attribute in MAKERS;

/** Returns one of the few values of an attribute, or a new marker for any other attribute. */
export const randomValue = (run: RunContext, attribute: string): Scalar => MAKERS[attribute]?.(run) ?? run.nextMarker();
