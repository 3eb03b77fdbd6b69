import type { ReplicaStatus } from "@concordat/replica";
import { type Condition, conditionOf } from "./condition.js";
import { doing, oneWay, run, runAsAdministrator } from "./remedy.js";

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

/** Reports the sites that approach or exceed their quota of writer UUIDs. */
export const quotaConditions = ({ siteQuotas = [] }: ReplicaStatus, administrator: string | undefined): Condition[] =>
  siteQuotas.map(({ origin, isReached, message, writersMax }) =>
    conditionOf({ origin }, isReached ? "site-quota-reached" : "site-quota-near", message, [
      {
        when: "if the site has rebooted about that often",
        steps: [
          doing("edit-configuration", `set site_writer_quota = ${4 * writersMax} in [replication]`),
          run("reload"),
        ],
      },
      {
        when: "if the site is faulty or stolen",
        steps: [runAsAdministrator(administrator, "members", "remove", origin)],
      },
    ]),
  );
