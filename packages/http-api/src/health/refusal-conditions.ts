import { type Condition, conditionOf } from "./condition.js";
import type { NodeFacts, RefusalFacts } from "./health-facts.js";
import { withLocalTimes } from "./lifetime.js";
import { doing, run, runOn } from "./remedy.js";

const RECENT_MS = 3_600_000;

/**
 * The refusal codes that concern certificates. Other refusals come from port scans, browsers and broken connections.
 */
const OF_CERTIFICATES: ReadonlySet<string> = new Set([
  "certificate_not_pinned",
  "certificate_expired",
  "certificate_missing",
]);

/**
 * Returns conditions for the connections refused within the last hour. `links` are the conditions already found for
 * links.
 */
export const refusalConditions = ({ nowMs, pins, refused }: NodeFacts, links: Iterable<Condition>): Condition[] => {
  // If a partner presents the same certificate when this node connects to it, the link's condition already reports that
  // certificate.
  const reported = [...links].filter(({ code }) => code === "certificate-not-pinned").map(({ message }) => message);
  return (
    refused
      .filter(({ code }) => OF_CERTIFICATES.has(code))
      .filter(({ lastAtMs }) => nowMs - lastAtMs < RECENT_MS)
      // Nodes learn the certificates of members automatically.
      .filter(({ partner = "" }) => !pins.get(partner)?.isMember)
      .filter(({ fingerprintSha256: one }) => one === undefined || !reported.some((message) => message.includes(one)))
      .map(refusalCondition)
  );
};

const refusalCondition = ({ from, partner, count, message }: RefusalFacts): Condition => {
  const times = count === 1 ? "once" : `${count.toLocaleString("en")} times`;
  const steps = [
    runOn(partner ?? "the partner", "show-replication-certificate"),
    doing("pin-certificate", "copy the printed certificate into that partner's table in this node's server.toml"),
    run("reload"),
  ];
  const address = from || "unknown";
  const sentence = `Refused a connection from ${address} ${times}: ${withLocalTimes(message)}`;
  const remedy = [{ when: "if the connection came from a partner", steps }];
  return conditionOf(partner === undefined ? address : { origin: partner }, "refused-connections", sentence, remedy);
};
