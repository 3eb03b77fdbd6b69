import type { RaiseServerLimitOptions } from "../api/maintenance.js";
import { ReplicaError } from "../api/replica-error.js";
import { expectAllowed } from "../database/damage-state.js";
import { isRaiseConfirmed, SERVER_LIMIT_RULE } from "../database/rule-list.js";
import { expectRaisable } from "../lineage/server-limit.js";
import type { Services } from "./services.js";

/** Implements `Replica.raiseServerLimit`. */
export const raiseServerLimit = async (
  { links, live, schema, served, settings }: Services,
  { force = false }: RaiseServerLimitOptions,
): Promise<void> => {
  const current = expectAllowed(served.current, "write");
  if (current.site || live.readOnly)
    throw new ReplicaError("read_only", "Only a full node that accepts writes can raise the server limit.");
  const partners = links.partners.map(({ origin }) => origin);
  if (!force && !isRaiseConfirmed(current.rules)) expectRaisable(current, partners, settings.remedies ?? "calls");
  await schema.stateSetting(SERVER_LIMIT_RULE, () => ({ raised: true }));
};
