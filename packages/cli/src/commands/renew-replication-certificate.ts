import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "@commander-js/extra-typings";
import type { RenewalAnswer } from "@concordat/daemon";
import { formatDuration } from "@concordat/system";
import { formatNames } from "@concordat/system/internal";
import type { DaemonClient } from "../client/daemon-client.js";
import { defineCommand, isNotRunning } from "./command-context.js";
import { withMembers } from "./with-members.js";

/** How long to wait for partners to accept the new certificate. Reachable partners respond much sooner. */
const PATIENCE_MS = 5_000;
const POLL_INTERVAL_MS = 100;

const PATH = "/v1/admin/renew-certificate";

export const addRenewCertificate = (program: Command): void => {
  const command = program
    .command("renew-replication-certificate")
    .description(
      "Create a new key and certificate, announce the certificate to all partners, and switch to it once they accept it.",
    )
    .option(
      "--now",
      "Switch immediately. Partners that have not received the new certificate reject this node until you pin it manually.",
    );
  const example = "concordat renew-replication-certificate\nconcordat status";
  defineCommand(command, example, async (context, { now = false }) => {
    const running = await withMembers(context, (daemon) => renew(daemon, now)).catch((error: unknown) => {
      if (!isNotRunning(error)) throw error;
    });
    if (running) return { json: [running], lines: certificateLines(running), says: sentences(running, true) };
    const { renewStopped } = await import("@concordat/daemon/certificates");
    const answer = await renewStopped(await context.loadConfig(), now);
    return { json: [answer], lines: certificateLines(answer), says: sentences(answer, false) };
  });
};

const renew = async (daemon: DaemonClient, now: boolean): Promise<RenewalAnswer> => {
  let answer = await daemon.json<RenewalAnswer>({ method: "POST", path: PATH, body: { now } });
  const untilMs = Date.now() + PATIENCE_MS;
  while (answer.renewal !== undefined && Date.now() < untilMs) {
    await sleep(POLL_INTERVAL_MS);
    answer = await daemon.json<RenewalAnswer>({ method: "GET", path: PATH });
  }
  return answer;
};

/** Returns the new certificate in Kanidm's format. */
const certificateLines = ({ certificate, renewal, successor }: RenewalAnswer): string[] => {
  const renewed = renewal === undefined ? certificate : successor;
  return renewed === undefined ? [] : [`certificate: "${renewed}"`];
};

const sentences = ({ fingerprintSha256, renewal }: RenewalAnswer, isRunning: boolean): string[] => {
  if (renewal === undefined) return [`This node now uses the certificate ${fingerprintSha256}.`];
  const { successorFingerprintSha256, having, waitingFor, until } = renewal;
  const all = having.length + waitingFor.length;
  return [
    isRunning
      ? `Announced the new certificate ${successorFingerprintSha256}. ${having.length} of ${all} partners have received it.`
      : `Created the new certificate ${successorFingerprintSha256}. It will be announced to the partners when the daemon starts.`,
    `  This node will switch to it once ${formatNames(waitingFor)} ${waitingFor.length === 1 ? "has" : "have"} received it, or in ${formatDuration(Date.parse(until) - Date.now())} at the latest. \`concordat status\` shows the progress.`,
    "  To switch immediately, run: concordat renew-replication-certificate --now",
  ];
};
