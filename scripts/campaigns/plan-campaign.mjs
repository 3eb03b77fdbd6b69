import { parseArgs } from "node:util";
import { CAMPAIGNS } from "./campaign-table.mjs";

const RANGE_OPTIONS = { first: { type: "string" }, count: { type: "string" }, seed: { type: "string" } };

/**
 * Returns what `npm run campaign` must build and run for its arguments. Throws if an argument is invalid.
 *
 * @param {string[]} words the campaign's name, followed by its options.
 * @returns {{ builds?: string[], script?: string[], tests?: string[], env: Record<string, unknown> }}
 */
export const planCampaign = ([name, ...args]) => {
  if (name === undefined) throw new Error("Name a campaign.");
  if (!Object.hasOwn(CAMPAIGNS, name)) throw new Error(`Unknown campaign "${name}".`);
  const { builds, env, options = {}, script, tests } = CAMPAIGNS[name];
  // A script checks its further arguments itself.
  const { values, tokens } = parseArgs({
    args,
    options: { ...RANGE_OPTIONS, ...options },
    strict: !script,
    tokens: true,
  });
  const range = parseRange(name, values);
  const rangeIndexes = tokens
    .filter((token) => token.name in RANGE_OPTIONS)
    .flatMap(({ index, inlineValue }) => (inlineValue ? [index] : [index, index + 1]));
  const settings = Object.keys(options)
    .filter((option) => option in values)
    .map((option) => [options[option].variable, values[option]]);
  return {
    builds,
    script: script && [...script(range), ...args.filter((_, index) => !rangeIndexes.includes(index))],
    tests,
    env: { ...env?.(range), ...Object.fromEntries(settings) },
  };
};

/** @type {(name: string, values: Record<string, unknown>) => import("./campaign-table.mjs").Range} */
const parseRange = (name, values) => {
  const campaign = CAMPAIGNS[name];
  const given = Object.keys(RANGE_OPTIONS).filter((option) => option in values);
  for (const option of given) {
    if (campaign.count === undefined) throw new Error(`The campaign "${name}" takes no --${option}.`);
    const least = option === "count" ? 1 : 0;
    if (!/^\d+$/.test(values[option]) || Number(values[option]) < least)
      throw new Error(`--${option} must be an integer of at least ${least}, but got "${values[option]}".`);
  }
  const { first = 1, count = campaign.count, seed } = values;
  if (seed === undefined) return { first: Number(first), count: Number(count), isReplay: false };
  if (given.length > 1) throw new Error("--seed replays one seed. To run several seeds, use --first and --count.");
  return { first: Number(seed), count: 1, isReplay: true };
};
