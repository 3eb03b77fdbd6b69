import type { ReplicaStatus } from "@concordat/replica";
import { type PartnerJson, type StatusJson, statusJson } from "./status-json.js";

/** Whether a node should receive client traffic, and if not, why. */
export type Readiness = { readonly ready: true } | { readonly ready: false; readonly reasons: readonly string[] };

/**
 * Returns whether clients should be sent to this node. The node is not ready while it is empty and waiting for its
 * first pull, or while its data is known to be stale. During a refresh, it is ready only if it was recently up to date
 * with a partner. An unreachable partner is not enough to make the node unready (../health/README.md).
 */
export const readinessOf = (status: ReplicaStatus): Readiness => readinessFrom(statusJson(status, ""));

export const readinessFrom = ({
  conditions = [],
  partners,
}: Pick<StatusJson, "conditions" | "partners">): Readiness => {
  const unready = conditions.filter(({ severity }) => severity === "unready");
  if (unready.length === 0) return { ready: true };
  const isEmpty = unready.some(({ code }) => code === "nothing-pulled");
  const reasons = unready.map(({ code, partner, message, remedy }) =>
    reasonText(partner && `${partner} is ${code}`, message, code === "nothing-pulled" ? undefined : remedy),
  );
  // An empty node is waiting for its first pull, so also report the state of each link.
  return { ready: false, reasons: isEmpty ? [...reasons, ...partners.filter(isPulled).map(linkReason)] : reasons };
};

/**
 * Returns whether this node expects to pull from the partner. Paused links and outbound-only nodes that are offline are
 * ignored, because neither is a fault.
 */
const isPulled = ({ type, state }: PartnerJson): boolean =>
  type !== "allow-pull" && state !== "paused" && state !== "away";

const linkReason = ({ origin, state, message, remedy }: PartnerJson): string =>
  reasonText(`${origin} is ${state}`, message, remedy);

const reasonText = (subject: string | undefined, message: string, remedy: string | undefined): string =>
  `${subject ? `${subject}: ` : ""}${message}${remedy ? ` (${remedy})` : ""}`;
