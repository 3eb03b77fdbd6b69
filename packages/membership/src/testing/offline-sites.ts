import { memberSecret } from "../member-key.js";
import { withStatements } from "../membership.js";
import type { MembershipState } from "../service/membership-host.js";
import { signStatement } from "../statement-bytes.js";
import type { ServiceNode } from "./service-network.js";

/** Restarts an administrator with `count` more sites, as if those sites had joined and then been switched off. */
export const withOfflineSites = (hub: ServiceNode, count: number): void => {
  const { chance, nowMs } = hub.network;
  const state = hub.kept as MembershipState;
  const statements = Array.from({ length: count }, () => {
    const own = memberSecret(chance.bytes(32));
    const name = `shop-${own.key.slice(0, 8)}`;
    const rights = { name, attribute: "area", reads: [name], writes: [name], was: [name], joinedAtMs: nowMs };
    const signed = { author: state.secret.key, subject: own.key, serial: nowMs };
    return signStatement(state.secret, { kind: "rights", ...signed, ...rights });
  });
  hub.kept = { ...state, membership: withStatements(state.membership, statements) };
  hub.start();
};
