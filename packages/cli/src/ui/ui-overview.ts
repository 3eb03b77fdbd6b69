import type { FeaturesAnswer, InvitationJson, MembersAnswer, NodeStatus, RuleJson } from "@concordat/daemon";
import { commandText, type Way } from "@concordat/http-api/json";
import { capabilitiesOf, type DaemonFacts, type UiCapabilities } from "@concordat/ui-server";
import type { DaemonClient } from "../client/daemon-client.js";
import { offlineWriters } from "../client/offline-writers.js";
import { type Finding, findingOf, lastingConditions } from "../doctor/finding.js";

/** A finding with its remedies, formatted for the web UI. */
export interface ShownFinding extends Finding {
  readonly ways: readonly ShownWay[];
}

/** One way to solve a problem, formatted for the web UI. */
export interface ShownWay {
  /** When to choose this option, if there are several. */
  readonly when?: string;
  readonly steps: readonly ShownStep[];
}

/** One step of a remedy, formatted for the web UI. */
export interface ShownStep {
  /** The origin of the node on which to run the command, if it is not this node. */
  readonly on?: string;
  /** The complete shell command, including the `-c` option if it is needed. */
  readonly command?: string;
  readonly words?: string;
}

/** All the data that the web UI displays about a node, apart from its entries. */
export interface Overview {
  /**
   * The current time on the node's machine, in ISO 8601. The web UI calculates ages from it rather than from the
   * browser's clock.
   */
  readonly at: string;
  readonly status: NodeStatus;
  /**
   * The operations that the web UI is allowed to perform. If this field is absent, the web UI offers no actions that
   * change anything.
   */
  readonly can?: UiCapabilities;
  readonly findings: readonly ShownFinding[];
  /** The cluster's members. Present only if `[replication]` is configured. */
  readonly members?: MembersAnswer;
  /** The origins of the nodes whose latest writes may not have reached this node. Present only for a daemon. */
  readonly offlineWriters?: readonly string[];
  /** This node's unexpired invitations, without their secrets. Present only if `[replication]` is configured. */
  readonly invitations?: readonly InvitationJson[];
  /** The shared schema. It is absent if the node cannot read it. */
  readonly rules?: readonly RuleJson[];
  /** The option to append to commands for this node, with a leading space. It may be empty. */
  readonly commandSuffix: string;
  /** The display name of the replica, when the UI is not backed by a daemon. */
  readonly replicaName?: string;
  /** Whether the node serves the data API over TCP. Present only for a daemon. */
  readonly isApiOnTcp?: boolean;
  /** Whether the web UI rejects all writes. */
  readonly isReadOnly?: boolean;
}

export interface OverviewOptions {
  /** The option to append to commands shown in the web UI, such as `-c /etc/concordat/server.toml`. */
  readonly commandSuffix: string;
  readonly isReadOnly: boolean;
}

export const readOverview = async (
  daemon: DaemonClient,
  { commandSuffix, isReadOnly }: OverviewOptions,
  nowMs: number,
): Promise<Overview> => {
  const status = await daemon.json<NodeStatus>({ method: "GET", path: "/v1/status" });
  const file = /^ -c (.*)$/.exec(commandSuffix)?.[1];
  const findings = lastingConditions(status).map((condition) => {
    const { command, remedies = [], ...finding } = findingOf(condition, file);
    return {
      ...finding,
      remedies,
      ways: remedies.map((way) => shownWay(way, commandSuffix)),
      // The web UI appends the suffix to this command itself.
      ...(command !== undefined && { command: command.replace(commandSuffix, () => "") }),
    };
  });
  const membership: Pick<Overview, "members" | "invitations"> =
    status.origin === undefined ? {} : await readMembership(daemon);
  const rules = await daemon
    .json<readonly RuleJson[]>({ method: "GET", path: "/v1/admin/rules" })
    .catch(() => undefined);
  const { features } = await daemon.json<FeaturesAnswer>({ method: "GET", path: "/v1/admin/features" });
  const facts: DaemonFacts = {
    role: roleOf(membership.members),
    isOutboundOnly: status.origin?.includes("://") === false,
    hasTokens: features.includes("tokens"),
  };
  return {
    at: new Date(nowMs).toISOString(),
    status,
    can: capabilitiesOf(status, isReadOnly, facts),
    findings,
    ...membership,
    offlineWriters: offlineWriters(status, membership.members?.members ?? [], nowMs).map(({ origin }) => origin),
    ...(rules && { rules }),
    commandSuffix,
    isApiOnTcp: features.includes("tcp-api"),
    ...(isReadOnly && { isReadOnly }),
  };
};

const roleOf = (answer: MembersAnswer | undefined): DaemonFacts["role"] => {
  if (answer === undefined || answer.removal !== undefined) return "none";
  if (answer.members.length === 0) return "unjoined";
  return answer.members.find(({ isSelf }) => isSelf)?.role ?? "none";
};

const readMembership = async (daemon: DaemonClient): Promise<Pick<Overview, "members" | "invitations">> => {
  const [members, { invitations }] = await Promise.all([
    daemon.json<MembersAnswer>({ method: "GET", path: "/v1/admin/members" }),
    daemon.json<{ invitations: readonly InvitationJson[] }>({ method: "GET", path: "/v1/admin/invitations" }),
  ]);
  // The web UI does not show the encoded certificates, which make up most of the response in a large cluster.
  const withoutCertificates = members.members.map((member) => ({ ...member, certificates: [] }));
  return { members: { ...members, members: withoutCertificates }, invitations };
};

const shownWay = ({ when, steps }: Way, suffix: string): ShownWay => ({
  ...(when !== undefined && { when }),
  steps: steps.map((step) => {
    const { act, argv, on, words } = step;
    if (act !== "run") return { ...(words !== undefined && { words }) };
    const isOwn = on === undefined && argv?.[0] === "concordat";
    return { ...(on !== undefined && { on }), command: `${commandText(step)}${isOwn ? suffix : ""}` };
  }),
});
