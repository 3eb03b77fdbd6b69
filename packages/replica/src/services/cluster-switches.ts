import { type Hello, hasFeature, type LimitingNode, ProtocolError } from "@concordat/protocol";
import { ReplicaError } from "../api/replica-error.js";
import { expectAllowed } from "../database/damage-state.js";
import type { Database } from "../database/database.js";
import type { PartnerLimits } from "../database/partner-limits.js";
import {
  COMPACT_COUNTERS_RULE,
  type Declared,
  hasCompactCounters,
  isRaiseConfirmed,
  type RuleList,
  SERVER_LIMIT_RULE,
} from "../database/rule-list.js";
import type { Services } from "./services.js";

/** A setting of the whole cluster that cannot be undone, and that excludes the nodes of earlier versions. */
interface ClusterSwitch {
  readonly ruleName: string;
  readonly setting: Declared[string];
  readonly isOn: (rules: RuleList) => boolean;
  /** The first version that supports the setting. */
  readonly version: string;
  readonly olderNodes: (limits: PartnerLimits) => readonly LimitingNode[];
  /** What turning the switch on does, for messages. */
  readonly action: string;
}

const SERVER_LIMIT: ClusterSwitch = {
  ruleName: SERVER_LIMIT_RULE,
  setting: { raised: true },
  isOn: isRaiseConfirmed,
  version: "0.6",
  olderNodes: ({ limiting }) => limiting,
  action: "raise the server limit",
};

const COMPACT_COUNTERS: ClusterSwitch = {
  ruleName: COMPACT_COUNTERS_RULE,
  setting: { enabled: true },
  isOn: hasCompactCounters,
  version: "1.2",
  olderNodes: ({ withoutCompactCounters }) => withoutCompactCounters,
  action: "enable compact counters",
};

/** Implements `Replica.raiseServerLimit`. */
export const raiseServerLimit = (services: Services, force = false): Promise<void> =>
  turnOn(services, SERVER_LIMIT, force);

/** Implements `Replica.enableCompactCounters`. */
export const enableCompactCounters = async (services: Services, force = false): Promise<void> => {
  if (typeof force !== "boolean")
    throw new ReplicaError(
      "invalid_argument",
      `"force" must be true or false, but got ${JSON.stringify(String(force))}.`,
    );
  await turnOn(services, COMPACT_COUNTERS, force);
  const { links, served } = services;
  const { sitesAhead, withoutCompactCounters } = served.current.partnerLimits;
  for (const origin of sitesAhead) links.get(origin)?.wake();
  // The new hello makes both nodes report the missing upgrade.
  for (const { origin } of withoutCompactCounters) void links.get(origin)?.reconnect();
};

/** Returns the sites from which a full node does not pull, because they have compact counters and the node does not. */
export const sitesAwaitingCompactCounters = ({ links, served }: Services): readonly string[] => {
  const { partnerLimits, rules } = served.current;
  return hasCompactCounters(rules) ? [] : partnerLimits.sitesAhead.filter((origin) => links.get(origin)?.site);
};

/**
 * Rejects a partner that cannot read this cluster's counters. A node may still leave for an older supplier's cluster.
 *
 * @throws ProtocolError `version`.
 */
export const expectReadsCounters = (
  { domainUuid, rules }: Database,
  { hello, isSupplier, origin }: { readonly hello: Hello; readonly isSupplier: boolean; readonly origin: string },
): void => {
  if (!hasCompactCounters(rules) || hasFeature(hello, "compact-counters")) return;
  if (isSupplier && hello.domainUuid !== domainUuid) return;
  const message = `The cluster has compact counters, but ${origin} runs ${hello.software}, which cannot read them. Upgrade that node to Concordat ${COMPACT_COUNTERS.version} or later. It keeps its unsent writes until then.`;
  throw new ProtocolError("version", message, { blame: "peer" });
};

const turnOn = async (services: Services, which: ClusterSwitch, force: boolean): Promise<void> => {
  const { live, schema, served } = services;
  const { rules, site } = expectAllowed(served.current, "write");
  if (site || live.readOnly)
    throw new ReplicaError("read_only", `Only a full node that accepts writes can ${which.action}.`);
  if (!force && !which.isOn(rules)) expectSupported(services, which);
  await schema.stateSetting(which.ruleName, () => which.setting);
};

/**
 * Checks that every known node supports the switch.
 *
 * @throws ReplicaError `invalid_change`.
 */
const expectSupported = (
  { links, served, settings }: Services,
  { action, olderNodes, version }: ClusterSwitch,
): void => {
  const { partnerLimits } = served.current;
  const older = [...new Set(olderNodes(partnerLimits).map(({ origin }) => origin))];
  const unknown = links.partners.map(({ origin }) => origin).filter((origin) => !partnerLimits.has(origin));
  if (older.length + unknown.length === 0) return;
  const reasons = [
    older.length > 0 &&
      `Upgrade these nodes to Concordat ${version} or later, and let them connect: ${namesOf(older)}.`,
    unknown.length > 0 &&
      `Wait until these partners have connected, because their versions are unknown: ${namesOf(unknown)}.`,
  ];
  const force = settings.remedies === "commands" ? "add --force" : "pass force: true";
  throw new ReplicaError(
    "invalid_change",
    `Cannot ${action}, because some nodes might then be unable to replicate. ${reasons.filter(Boolean).join(" ")} To ${action} anyway, ${force}.`,
  );
};

/** The maximum number of nodes that an error message lists by name. */
const NODES_NAMED_MAX = 5;

const namesOf = (origins: readonly string[]): string => {
  const more = origins.length - NODES_NAMED_MAX;
  return `${origins.slice(0, NODES_NAMED_MAX).join(", ")}${more > 0 ? ` and ${more} more` : ""}`;
};
