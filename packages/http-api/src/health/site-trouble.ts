import { type Condition, conditionOf } from "./condition.js";
import type { NodeFacts, SiteFacts } from "./health-facts.js";
import { timeText } from "./lifetime.js";
import { doing, oneWay, run } from "./remedy.js";

/**
 * If more than this many sites have problems, they are reported together as one condition, which keeps the status and
 * the metrics small.
 */
const SEPARATE_MAX = 3;

interface TroubledSite {
  readonly name: string;
  readonly codes: readonly string[];
  readonly atMs: number;
}

/**
 * Returns the conditions for the sites that report a problem. The conditions include only the reported codes. A site's
 * own messages and commands are untrusted, so they must not be presented as this node's advice.
 *
 * @param known the conditions that this node has detected on its own
 */
export const siteTroubleConditions = ({ sites = [] }: NodeFacts, known: readonly Condition[]): readonly Condition[] => {
  const said = new Set(known.map(({ code, partner }) => `${partner} ${code}`));
  const troubled = sites.flatMap((site) => troubleOf(site, said) ?? []);
  return troubled.length > SEPARATE_MAX ? [manyTroubled(troubled)] : troubled.map(oneTroubled);
};

const troubleOf = (
  { name, health, writesWaitingAt = [] }: SiteFacts,
  said: ReadonlySet<string>,
): TroubledSite | undefined => {
  const isSaid = (code: string): boolean =>
    said.has(`${name} ${code}`) ||
    // This node tracks losses itself, because an offline site's report still lists a loss that has been acknowledged.
    code === "writes-lost" ||
    // A site reports `unwilling` when this node has paused the link, and `partner-behind` while the site's writes are
    // waiting to be accepted or rejected.
    (code === "unwilling" && said.has(`${name} paused`)) ||
    (code === "partner-behind" && writesWaitingAt.length > 0);
  const codes = (health?.conditions ?? []).flatMap(({ code, severity }) =>
    severity === "note" || isSaid(code) ? [] : [code],
  );
  return health && codes.length > 0 ? { name, codes: [...new Set(codes)], atMs: health.atMs } : undefined;
};

const oneTroubled = ({ name, codes, atMs }: TroubledSite): Condition => {
  const [worst = ""] = codes;
  const message = `The site ${name} reported ${codes.join(", ")} at ${timeText(atMs)}.`;
  const remedy = oneWay(run("members", "show", name), doing("decide", "follow the remedy that the site has reported"));
  return { ...conditionOf({ origin: name }, "site-trouble", message, remedy), headline: `${name} reports ${worst}` };
};

const manyTroubled = (troubled: readonly TroubledSite[]): Condition => {
  const subject = `${troubled.length.toLocaleString("en")} sites report problems`;
  const examples = troubled.slice(0, SEPARATE_MAX).map(({ name, codes }) => `${name} (${codes[0]})`);
  const remedy = oneWay(
    run("members"),
    doing("decide", "run `concordat members show` for each site that needs attention, and follow its remedy"),
  );
  const message = `${subject}, including ${examples.join(", ")}.`;
  return { ...conditionOf("sites", "site-trouble", message, remedy), headline: subject };
};
