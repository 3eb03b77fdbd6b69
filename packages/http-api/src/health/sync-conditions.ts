import { durationText } from "@concordat/replica/text";
import { type Condition, conditionOf } from "./condition.js";
import type { NodeFacts, SyncFacts } from "./health-facts.js";
import { doing, oneWay, run, runAsAdministrator, runOn } from "./remedy.js";

/**
 * Reports what keeps the sync listener from serving its users.
 *
 * @param hub the full node that this node follows, if it is a site
 */
export function* syncConditions(facts: SyncFacts, hub: string | undefined): Generator<Condition> {
  const { clockAheadMs, failure, issuer, missingKinds, offlineGraceMs } = facts;
  if (failure) {
    const effect =
      failure.isOutage && offlineGraceMs
        ? `Tokens are accepted for ${durationText(offlineGraceMs * 1_000)} after they expire.`
        : "Expired tokens are rejected.";
    const remedy = failure.isOutage
      ? oneWay(doing("make-reachable", "restore the connection to the issuer"))
      : oneWay(
          doing("edit-configuration", "check the issuer, and the settings issuer and keys in [sync]"),
          run("reload"),
        );
    yield conditionOf(
      issuer,
      "issuer-unreachable",
      `Cannot get the issuer's keys: ${failure.message}. ${effect}`,
      remedy,
    );
  }
  if (clockAheadMs !== undefined) {
    const difference = `${durationText(Math.abs(clockAheadMs) * 1_000)} ${clockAheadMs > 0 ? "ahead of" : "behind"}`;
    const message = `Access tokens are being rejected, because this node's clock is about ${difference} the issuer's clock.`;
    const remedy = oneWay(doing("set-clock", "correct this node's clock, or the issuer's clock if that is wrong"));
    yield conditionOf("node", "sync-clock-skew", message, remedy);
  }
  if (missingKinds.length > 0) {
    const message = `No browser can sync, because [sync.rights] names kinds that the schema lacks: ${missingKinds.join(", ")}.`;
    const apply = ["schema", "apply", "kinds.json"];
    yield conditionOf("schema", "sync-kinds-missing", message, oneWay(hub ? runOn(hub, ...apply) : run(...apply)));
  }
}

/** Reports waiting devices, and the mistakes in this node's set-up that have recently made it refuse devices. */
export const routeConditions = ({ administrator, routeFaults = [] }: NodeFacts): Condition[] =>
  routeFaults.map(({ code, message, remedy, severity }) => {
    if (code) return conditionOf("sync", code, message, oneWay(doing("make-reachable", String(remedy))));
    const steps =
      typeof remedy === "string"
        ? [doing("edit-configuration", remedy), run("reload")]
        : [runAsAdministrator(administrator, ...remedy)];
    return conditionOf("sync", "sync-refused", message, [{ steps }], severity);
  });
