import type { Loss } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import { timeText } from "./lifetime.js";
import { commandText, doing, run, runOn } from "./remedy.js";

/**
 * Describes a confirmed difference between this node and the partner `origin`.
 *
 * @param own this node's origin, if it is known.
 */
export const differenceCondition = ({ atMicros, id, message }: Loss, origin: string, own = "ORIGIN"): Condition => {
  const save = doing(
    "decide",
    `read the entries on both nodes (\`${commandText(run("digest", "--with", origin))}\` lists them), and save the values that only the wrong node has, because a refresh discards them`,
  );
  const text = `${message} The difference was confirmed at ${timeText(atMicros / 1_000)}.`;
  const condition = conditionOf(`loss ${id}`, "data-differs", text, [
    { when: "if this node is wrong", steps: [save, run("refresh-replication-consumer", "--from", origin)] },
    { when: `if ${origin} is wrong`, steps: [save, runOn(origin, "refresh-replication-consumer", "--from", own)] },
  ]);
  return { ...condition, headline: `this node's data differs from that of ${origin}` };
};
