import type { RenewalAnswer, RenewalJson } from "@concordat/daemon";
import { formatCount, formatTime, zoneAt } from "./quantity.js";

export const renewalLines = ({ fingerprintSha256, renewal }: Omit<RenewalAnswer, "certificate">): readonly string[] =>
  renewal === undefined
    ? [`This node now uses its new certificate: ${fingerprintSha256}.`]
    : [`The new certificate has been announced: ${renewal.successorFingerprintSha256}.`, waitingText(renewal)];

/** The most partners that are named. A hub can wait for a thousand sites. */
const NAMED_MAX = 5;

export const waitingText = ({ having, waitingFor, until }: RenewalJson): string => {
  const all = having.length + waitingFor.length;
  const more = waitingFor.length > NAMED_MAX ? ` and ${formatCount(waitingFor.length - NAMED_MAX)} more` : "";
  const whom = waitingFor.length === 0 ? "" : ` Waiting for ${waitingFor.slice(0, NAMED_MAX).join(", ")}${more}.`;
  return `${having.length} of ${all} partners have the new certificate.${whom} The node will switch to it by ${formatTime(until)} ${zoneAt(until)} at the latest.`;
};
