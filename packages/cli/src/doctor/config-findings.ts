import { isCaller, isLoopbackHost } from "@concordat/config";
import type { PartnersOfFiles } from "@concordat/daemon/partners-of-files";
import { doing, oneWay, run, runOn, type Way } from "@concordat/http-api/json";
import { formatAddress } from "@concordat/system";
import { type Found, found, RESTART } from "./finding.js";

/** The remedy for a node that has lost its disk, including its cluster membership. */
const REJOINED: Way = {
  when: "if this node was a member before it lost its disk",
  steps: [runOn("another member", "invite"), run("join", "TOKEN")],
};

/** Returns findings for settings that are valid but usually indicate a mistake. */
export const configFindings = ({ config, isRemoved, role }: PartnersOfFiles): Found[] => {
  const { logLevel, storage, replication, sync } = config;
  const all: Found[] = [];
  if (logLevel === "trace" || logLevel === "debug") {
    const remedy = oneWay(doing("edit-configuration", 'set log_level = "info"'), run("reload"));
    all.push(found("log-level-verbose", "log_level", `log_level is set to ${logLevel}.`, remedy));
  }
  if (storage.type === "memory") {
    const kept = "before-restart.concordat";
    const remedy = oneWay(
      run("backup", kept),
      doing("edit-configuration", 'set type = "lmdb" in [storage]'),
      RESTART,
      run("restore", kept, "--discard-local-changes"),
    );
    all.push(found("storage-memory", "storage", 'The storage type is "memory".', remedy));
  }
  if (sync?.allowPlainHttp && sync.tls === undefined) {
    const address = formatAddress(sync.bindAddress);
    const words =
      "unless only a proxy can reach the address, replace allow_plain_http in [sync] with tls_cert and tls_key";
    const remedy = oneWay(doing("edit-configuration", words), RESTART);
    all.push(found("sync-plain-http", address, `[sync] serves plain HTTP on ${address}.`, remedy));
  }
  if (replication === undefined) return all;

  const { origin, bindAddress, partners } = replication;
  // Skip an outbound-only node that was removed from the cluster. The `membership-ended` condition already provides the
  // remedy, including the areas if the node was a site.
  if (partners.length === 0 && !(isRemoved && isCaller(origin))) {
    const words =
      'add a [replication."repl://host:port"] table for each partner, as shown in docs/getting-started/kanidm.md';
    const added = [
      { when: "to add a node with a token", steps: [run("invite"), runOn("the new node", "join", "TOKEN")] },
      { when: "to add a node manually", steps: [doing("edit-configuration", words), run("reload")] },
    ];
    const remedy = isCaller(origin)
      ? [{ steps: REJOINED.steps }]
      : [...added, ...(role === undefined ? [REJOINED] : [])];
    const standing = role === undefined ? "" : ` It is the only member of its cluster, with the role ${role}.`;
    all.push(found("no-partners", "replication", `This node has no partners.${standing}`, remedy));
  }
  if (isCaller(origin)) return all;
  if (bindAddress.port !== 0 && bindAddress.port !== origin.port) {
    const message = `The origin is ${origin.text}, but the node listens on ${formatAddress(bindAddress)}.`;
    const words = `unless a proxy forwards port ${origin.port}, set bindaddress = "${formatAddress({ ...bindAddress, port: origin.port })}" in [replication]`;
    all.push(found("origin-elsewhere", origin.text, message, oneWay(doing("edit-configuration", words), RESTART)));
  }
  if (isLoopbackHost(bindAddress.host) && !isLoopbackHost(origin.host)) {
    const address = formatAddress(bindAddress);
    const message = `The node listens on ${address}, but partners connect to ${origin.text}.`;
    const words = `set bindaddress in [replication] to "0.0.0.0:${bindAddress.port}" or to an external address of this machine`;
    all.push(found("bind-loopback", address, message, oneWay(doing("edit-configuration", words), RESTART)));
  }
  return all;
};
