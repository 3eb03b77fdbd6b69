import type { Condition, Filter, Question } from "../model/query-model.js";
import { type KindName, REFERENCES } from "../model/row.js";
import type { RunContext } from "../world/run-context.js";
import { attributesOf } from "../world/schema.js";
import { hasFewValues, randomValue } from "./random-value.js";

const DEPTH_MAX = 2;

export const randomQuestion = (run: RunContext): Question => {
  const { chance } = run;
  const kind = chance.pick(run.plan.kinds);
  const attributes = attributesOf(kind, 1).filter(hasFewValues);
  const someAttributes = (): string[] => [
    ...new Set(Array.from({ length: chance.below(3) }, () => chance.pick(attributes))),
  ];
  const keys = someAttributes()
    .filter((name) => name !== "tags")
    .map((name) => ({ name, isDescending: chance.is(0.5) }));
  const hasTies = keys.length > 0 && chance.is(0.6);
  const numbers = attributes.filter((name) => name === "cents" || name === "points");
  return {
    kind,
    filter: randomFilter(run, kind),
    order: hasTies ? keys : [...keys, { name: "uuid", isDescending: false }],
    keepsMissing: keys.length === 0 || chance.is(0.5),
    isReversed: chance.is(0.3),
    pageSize: 1 + chance.below(4),
    groupBy: someAttributes(),
    totalOf: numbers.length > 0 ? chance.pick(numbers) : undefined,
  };
};

export const randomFilter = (run: RunContext, kind: KindName, depth = 0): Filter => {
  const { chance } = run;
  const attributes = attributesOf(kind, 1);
  const conditions: Record<string, Condition> = {};
  for (let count = chance.below(3) + Math.min(depth, 1); count > 0; count -= 1) {
    const references = attributes.filter((name) => name in REFERENCES);
    const followsReference = depth < DEPTH_MAX && references.length > 0 && chance.is(0.2);
    const name = chance.pick(followsReference ? references : attributes.filter(hasFewValues));
    const target = REFERENCES[name];
    conditions[name] = target ? { where: randomFilter(run, target, depth + 1) } : randomCondition(run, name);
  }
  if (depth >= DEPTH_MAX || !chance.is(0.12)) return { conditions };
  return { conditions, or: [randomFilter(run, kind, depth + 1), randomFilter(run, kind, depth + 1)] };
};

const randomCondition = (run: RunContext, name: string): Condition => {
  const { chance } = run;
  const [value, other] = [randomValue(run, name), randomValue(run, name)];
  const present = { present: chance.is(0.5) };
  if (name === "tags") return chance.pick([{ startsWith: String(value) }, present]);
  const ranges = [{ gte: value }, { lt: value }, { gt: value, lte: other }];
  return chance.pick<Condition>([
    { eq: value },
    { eq: value },
    { ne: value },
    { in: [value, other] },
    present,
    ...ranges,
  ]);
};
