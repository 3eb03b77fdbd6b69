import type { ReplicaStatus } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import { doing, oneWay } from "./remedy.js";

const KEEP_MARKER =
  "restart the node less often, or keep /dev/shm across containers (`docker run -v /dev/shm:/dev/shm`)";

const WAIT = "wait until the writer UUIDs are a week old";

/** Reports a condition if this node or a partner switches to a new writer UUID too often. */
export const writerConditions = ({ writerWarnings = [] }: ReplicaStatus): Condition[] =>
  writerWarnings.map(({ origin, isReached, message }) => {
    const remedy = oneWay(doing("replace-program", KEEP_MARKER, origin), doing("wait", WAIT));
    if (origin !== undefined) return conditionOf({ origin }, "partner-restarts-often", message, remedy);
    return conditionOf("node", isReached ? "writer-budget-reached" : "writer-budget-near", message, remedy);
  });
