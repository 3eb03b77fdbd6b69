import { DuplicateChangeError, type ServerUuid } from "@concordat/crdt";
import { type ErrorMessage, ProtocolError, type ProtocolErrorCode } from "@concordat/protocol";
import { StorageError } from "@concordat/storage";
import type { ForkEvidence, PullOutcome } from "../../api/pull-outcome.js";
import { messageOf, ReplicaError } from "../../api/replica-error.js";
import type { LinkReason, LinkState } from "../../api/replica-status.js";
import { durationText } from "../../runtime/duration-text.js";
import { localTimeText } from "../../runtime/local-time.js";
import type { MetClocks } from "../session/clock-skew.js";
import { CALLS, refreshCall, uniteCall } from "./remedies.js";

export interface LinkReport {
  readonly state: LinkState;
  readonly reason?: LinkReason;
  /** @deprecated Always left out. */
  readonly lagServers?: readonly ServerUuid[];
  readonly message: string;
  readonly remedy: string | undefined;
}

/** There is nothing to do. */
export const wellReport = (state: LinkState, message: string): LinkReport => ({ state, message, remedy: undefined });

/** Stays until `resume`. */
export const pausedReport = (origin: string, pausedSinceMicros: number) => ({
  state: "paused" as const,
  message: `paused since ${localTimeText(pausedSinceMicros)}: nothing is pulled from ${origin}, and nothing supplied to it`,
  remedy: CALLS.resume(origin),
  pausedSinceMicros,
});

/** Changes still pass unless they are too far ahead. Model, section 1. */
export const reportOfSkew = ({ oursMicros, theirsMicros }: MetClocks, origin: string): LinkReport => {
  const aheadMicros = oursMicros - theirsMicros;
  const direction = aheadMicros > 0 ? "ahead of" : "behind";
  return {
    state: "clock-skew",
    message: `this node's clock is ${durationText(aheadMicros)} ${direction} that of ${origin} (${localTimeText(oursMicros)} here, ${localTimeText(theirsMicros)} there): changes of the one that is ahead are refused elsewhere`,
    remedy: "set the clocks of both machines",
  };
};

export const reportOfOutcome = (outcome: PullOutcome, origin: string, isSite = false): LinkReport => {
  switch (outcome.kind) {
    case "up-to-date":
    case "applied":
      return wellReport("in-sync", `has everything that ${origin} had at the last pull`);
    case "superseded":
      return wellReport("catching-up", "another pull went ahead");
    case "domain-mismatch":
      return {
        state: "domain-mismatch",
        message: `${origin} holds another database: its domain is ${outcome.domainUuid}`,
        remedy: uniteCall(origin),
      };
    case "refresh-required":
      if (isSite)
        return {
          state: "refresh-required",
          message: `this site needs a new copy of its part from ${origin}`,
          remedy: "it takes one by itself",
        };
      return {
        state: "refresh-required",
        message: `this node took over changes of a server whose disk had gone back in time; ${origin} announced them anew under another server uuid, and some of what that server did before may be missing here`,
        remedy: `call ${refreshCall(origin)}`,
      };
    case "forked":
      return {
        state: "duplicate-server-uuid",
        message: forkMessage(outcome.evidence, origin),
        remedy:
          "this node gives itself another server uuid as soon as it can compare its history with the partner's: if this stays, " +
          `${origin} is this very node, and does not belong among its partners, or what it says is not true: look at it; otherwise call ${refreshCall(origin)}`,
      };
    case "unwilling":
      return unwillingReport(outcome, origin);
  }
};

/** For a link that only supplies, when its partner has shown a fork. Pure. */
export const reportOfShownFork = (evidence: ForkEvidence, origin: string): LinkReport => ({
  state: "duplicate-server-uuid",
  message: `${forkMessage(evidence, origin)}; that is not believed of a partner that may only read, and nothing is supplied to it`,
  remedy:
    `if this node's disk did go back in time, make the link mutual-pull on both sides: this node compares its history with that of ${origin}, ` +
    `and gives itself another server uuid; from then on the link may be as it was. If not, refresh ${origin} from this node`,
});

const forkMessage = ({ kind, server, oursMicros, theirsMicros }: ForkEvidence, origin: string): string =>
  kind === "same-server"
    ? `${origin} runs under this node's own server uuid, ${server}: one of the two is a copy`
    : `${origin} has changes of this very server up to ${localTimeText(theirsMicros)} that are none of this database's, which ends at ${localTimeText(oursMicros)}: it went back in time, or its disk was copied`;

const unwillingReport = (outcome: Extract<PullOutcome, { kind: "unwilling" }>, origin: string): LinkReport => {
  switch (outcome.reason) {
    case "supplier-lags":
    case "critical":
      return {
        state: "unwilling",
        reason: "partner-lags",
        message: `${origin} was away, and has not pulled yet what it missed`,
        remedy: `it does so by itself; if it stays, it runs an older version: refresh ${origin} from this node`,
      };
    case "no-overlap":
      return {
        state: "no-overlap",
        message: `this node and ${origin} hold one domain but no change in common: they are not of one topology`,
        remedy: `to replace the content of this node, call ${refreshCall(origin)}; to replace the partner's, refresh ${origin} from this node`,
      };
    case "refreshing":
      return {
        state: "unwilling",
        reason: "partner-refreshing",
        message: `${origin} is being refreshed itself`,
        remedy: "it is tried again by itself",
      };
    case "empty":
      return {
        state: "unwilling",
        reason: "partner-empty",
        message: `${origin} is empty`,
        remedy: "refresh from a partner that has the content",
      };
  }
};

/** Pure. @param clocks both clocks at the partner's last hello, and the allowed difference. */
export const reportOfError = (
  error: unknown,
  origin: string,
  clocks?: MetClocks & { readonly skewMicros: number },
): LinkReport => {
  if (isPausedThere(error)) {
    return {
      state: "unwilling",
      reason: "paused-there",
      message: `${origin} has paused replication with this node`,
      remedy: `resume this node on ${origin} when it is to go on`,
    };
  }
  if (error instanceof ProtocolError && error.code === "clock_skew" && clocks) {
    if (Math.abs(clocks.oursMicros - clocks.theirsMicros) > clocks.skewMicros) return reportOfSkew(clocks, origin);
    return {
      state: "clock-skew",
      reason: "stamped-ahead",
      message: `${withLocalTimes(error.message)}; both clocks agree now`,
      remedy: `look at the status of ${origin}: it gives its own changes the right time by itself, or says what to do; nothing was applied here, and it is tried again by itself`,
    };
  }
  if (error instanceof ProtocolError) {
    const [state, remedy, reason] = PROTOCOL_REPORTS[error.code];
    const isOwn = error.code === "certificate_expired" && error.blame === "us";
    if (isOwn) return { state, reason: "own-certificate", message: error.message, remedy: RENEW_OWN };
    return { state, ...(reason && { reason }), message: error.message, remedy: remedy.replaceAll("ORIGIN", origin) };
  }
  if (error instanceof DuplicateChangeError) {
    return {
      state: "duplicate-server-uuid",
      message: `a change of ${localTimeText(error.changeId.ts)} by server ${error.changeId.server} comes with two different values`,
      remedy: `find the two replicas that run as server ${error.changeId.server} (a copied disk?) and refresh one of them`,
    };
  }
  const message = messageOf(error);
  if (error instanceof StorageError && error.code === "store_full") {
    return {
      state: "storage-full",
      message: `this node has no room for what ${origin} has: ${message}`,
      remedy:
        "free or add disk space on this node; it is tried again by itself, and what was taken over before is kept",
    };
  }
  if (error instanceof ReplicaError && error.code === "entry_too_large") {
    return {
      state: "protocol-error",
      message,
      remedy:
        "take out of that entry what is not needed, on both nodes, and wait until the purge has forgotten it; it is tried again by itself",
    };
  }
  return { state: "protocol-error", message, remedy: "it is tried again by itself; the log has the details" };
};

/** Converts times in microseconds within error messages. */
const withLocalTimes = (text: string): string =>
  text.replace(/(\d+) µs/g, (_, micros: string) => localTimeText(Number(micros)));

const isPausedThere = (error: unknown): boolean =>
  error instanceof ProtocolError &&
  error.code === "peer_error" &&
  (error.cause as ErrorMessage | undefined)?.code === "paused";

const AGAIN = "it is tried again by itself";
const VERSIONS = "run the same version on both nodes; if it stays, report it with both logs";

const RENEW_OWN = "renew this program's certificate, and put the new one into the pins of its partners";

const PROTOCOL_REPORTS: Readonly<Record<ProtocolErrorCode, readonly [LinkState, string, LinkReason?]>> = {
  frame: ["protocol-error", VERSIONS],
  frame_too_large: ["protocol-error", VERSIONS],
  shape: ["protocol-error", VERSIONS],
  unexpected_message: ["protocol-error", VERSIONS],
  clock_skew: ["clock-skew", "set the clocks of both machines; nothing was applied, and it is tried again by itself"],
  stream_digest: ["protocol-error", AGAIN],
  false_claim: [
    "protocol-error",
    "nothing of it was applied: look at ORIGIN, which is broken or in foreign hands, and until it is mended leave it out of setPartners",
  ],
  peer_error: ["protocol-error", "see the log of ORIGIN"],
  connection_lost: ["unreachable", AGAIN],
  timeout: ["unreachable", "check the network between the nodes; it is tried again by itself"],
  closed: ["unreachable", AGAIN],
  name_not_resolved: ["name-not-resolved", "check the host that the partner's connect opens, and the name service"],
  connection_refused: ["unreachable", "check that ORIGIN runs and listens, and that the firewall lets this node in"],
  version: ["protocol-error", "run a version that speaks concordat/1 on ORIGIN"],
  certificate_not_pinned: [
    "certificate-not-pinned",
    "get the certificate of ORIGIN from whoever runs it, and put it into the pins of the partner's connect",
  ],
  certificate_expired: [
    "certificate-expired",
    "renew the certificate of ORIGIN, and put the new one into the pins of the partner's connect",
  ],
  certificate_missing: ["certificate-missing", "check what listens at ORIGIN: a node always shows a certificate"],
  certificate_refused: ["certificate-refused", "give this node's certificate to ORIGIN, which has to pin it"],
  left_out: [
    "protocol-error",
    "it ends by itself once this node hears of the move of those entries; if it stays for more than a day, ORIGIN runs a changed program: remove it",
    "left-out",
  ],
  too_many_connections: ["unreachable", AGAIN],
  paused: ["paused", AGAIN],
};
