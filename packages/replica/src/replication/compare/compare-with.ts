import { hasFeature } from "@concordat/protocol";
import type { CompareOptions, ComparisonOutcome } from "../../api/comparison.js";
import type { PartnerOptions } from "../../api/partner.js";
import { AbortScope } from "../../runtime/abort-scope.js";
import { converse, type SessionContext } from "../session/session.js";
import { EntryComparison } from "./compare-entries.js";

const DIFFERENCES_MAX_DEFAULT = 1_000;

/**
 * Compares this replica with a partner over a separate connection.
 *
 * @throws ProtocolError
 */
export const compareWith = (
  context: SessionContext,
  partner: PartnerOptions,
  { differencesMax = DIFFERENCES_MAX_DEFAULT, onProgress, signal }: CompareOptions,
): Promise<ComparisonOutcome> => {
  const scope = new AbortScope([signal, context.closing]);
  return converse<ComparisonOutcome>(context, partner, scope.signal, async (session) => {
    const { conversation, supplier } = session;
    const { partner: origin } = conversation;
    const { domainUuid, software } = supplier;
    if (domainUuid !== context.database().domainUuid) return { kind: "domain-mismatch", origin, domainUuid };
    if (!hasFeature(supplier, "digest")) return { kind: "unsupported", origin, software };
    const comparison = await new EntryComparison({ ...context, ...session, differencesMax, onProgress }).run();
    const { bytesSent, bytesReceived } = conversation.traffic;
    return { kind: "compared", origin, ...comparison, bytesSent, bytesReceived };
  }).finally(() => scope.release());
};
