import type { Command } from "@commander-js/extra-typings";
import { formatDuration } from "@concordat/system";
import { formatTable } from "../terminal/table.js";
import { defineCommand } from "./command-context.js";

/** Adds `show-replication-certificate`, which prints the certificate line for a partner's configuration. */
export const addShowCertificate = (program: Command): void => {
  const command = program
    .command("show-replication-certificate")
    .description("Print this node's certificate, which partners pin in their configuration.");
  defineCommand(command, "concordat show-replication-certificate -c server.toml", async ({ loadConfig }) => {
    const [{ nodeIdentity }, { loadSuccessor }] = await Promise.all([
      import("@concordat/daemon/certificates"),
      import("@concordat/identity"),
    ]);
    const config = await loadConfig();
    const { base64 } = (await nodeIdentity(config)).certificate;
    const successor = (await loadSuccessor(config.dbPath))?.certificate;
    return {
      json: [{ certificate: base64, ...(successor && { successor: successor.base64 }) }],
      lines: [`certificate: "${base64}"`],
      notes: successor
        ? [
            `This node is switching to the certificate ${successor.fingerprintSha256}. Partners that pin the current one will learn the new one automatically.`,
          ]
        : [],
    };
  });
};

export const addShowCertificateMetadata = (program: Command): void => {
  const command = program
    .command("show-replication-certificate-metadata")
    .description("Print the fingerprint, subject and validity period of this node's certificate.");
  const example = "concordat show-replication-certificate-metadata -c server.toml";
  defineCommand(command, example, async ({ terminal, loadConfig }) => {
    const { nodeIdentity } = await import("@concordat/daemon/certificates");
    const { certificate } = await nodeIdentity(await loadConfig());
    const { fingerprintSha256, subject, serialNumber, hosts } = certificate;
    const notBefore = new Date(certificate.notBeforeMs).toISOString();
    const notAfter = new Date(certificate.notAfterMs).toISOString();
    const leftMs = certificate.notAfterMs - Date.now();
    const label = "fingerprint (SHA-256)";
    const rows = [
      ["subject", subject],
      ["serial number", serialNumber],
      ["hosts", hosts.join(", ")],
      ["valid from", notBefore],
      ["valid until", `${notAfter} (${leftMs > 0 ? `${formatDuration(leftMs)} left` : "expired"})`],
    ];
    return {
      json: [{ fingerprintSha256, subject, serialNumber, hosts, notBefore, notAfter }],
      // On a terminal, the fingerprint is printed on its own line, because it is 95 characters long.
      lines:
        terminal.style.width === undefined
          ? formatTable([[label, fingerprintSha256], ...rows])
          : [label, `  ${fingerprintSha256}`, ...formatTable(rows)],
    };
  });
};
