import type { RenewalAnswer, RenewalJson } from "@concordat/daemon";
import { formatTime, zoneAt } from "./quantity.js";

export const renewalLines = ({ fingerprintSha256, renewal }: Omit<RenewalAnswer, "certificate">): readonly string[] =>
  renewal === undefined
    ? [`This node now uses its new certificate: ${fingerprintSha256}.`]
    : [`The new certificate has been announced: ${renewal.successorFingerprintSha256}.`, waitingText(renewal)];

export const waitingText = ({ having, waitingFor, until }: RenewalJson): string => {
  const all = having.length + waitingFor.length;
  const whom = waitingFor.length === 0 ? "" : ` Waiting for ${waitingFor.join(", ")}.`;
  return `${having.length} of ${all} partners have the new certificate.${whom} The node will switch to it by ${formatTime(until)} ${zoneAt(until)} at the latest.`;
};
