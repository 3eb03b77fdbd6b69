import type { Overview } from "@concordat/cli";
import type { MemberJson, NodePartnerJson, NodeStatus } from "@concordat/daemon";
import { latestOf } from "./quantity.js";
import { headingOf } from "./sentence.js";
import type { SiteAreas } from "./site-areas.js";
import { type Tone, toneOfState } from "./tone.js";

export const NODE_ROLES = ["administrator", "full", "reader", "site"] as const;
export type NodeRole = (typeof NODE_ROLES)[number];

export const ROLE_LABELS: Readonly<Record<NodeRole, string>> = {
  administrator: "Administrator",
  full: "Full node",
  reader: "Read-only node",
  site: "Site",
};

/**
 * All available information about one node in the cluster, combined from the membership and from the link to that node.
 */
export interface NodeRow extends NodeState {
  /** The name that identifies the node in commands: its origin, its name, or its member ID. */
  readonly name: string;
  /** The name without the `repl://` prefix. */
  readonly label: string;
  readonly isSelf: boolean;
  readonly role: NodeRole;
  /** When the node was last heard from. It is `undefined` if the node is online or has never been heard from. */
  readonly lastSeenAt: string | undefined;
  /** The age of the oldest change that is known to be missing on either node. */
  readonly lagMs: number | undefined;
  readonly version: string | undefined;
  readonly areas: SiteAreas | undefined;
  /** Absent for a partner that is configured in `server.toml` and has not joined with an invitation. */
  readonly member: MemberJson | undefined;
  /** Absent if this node has no link to the node in this row. */
  readonly partner: NodePartnerJson | undefined;
}

export interface NodeState {
  readonly state: string;
  readonly tone: Tone;
  /** Whether the node is online, or `undefined` if that is unknown. */
  readonly isOnline: boolean | undefined;
}

/** Full nodes exchange reports more often than this, so an older report does not prove that a node is still running. */
const REPORT_FRESH_MS = 60_000;

/** Returns one row for each node: this node, the other members, and the partners that are not members. */
export const nodeRows = ({ status, members, at }: Overview): readonly NodeRow[] => {
  const nowMs = Date.parse(at);
  const all = members?.members ?? [];
  const partners = new Map(status.partners.map((partner) => [partner.origin, partner]));
  const others = all
    .filter(({ isSelf }) => !isSelf)
    .map((member) => {
      // `server.toml` may still refer to a renamed member by its old origin.
      const origin = [member.origin ?? "", ...(member.formerOrigins ?? [])].find((one) => partners.has(one)) ?? "";
      const partner = partners.get(origin);
      partners.delete(origin);
      return otherRow(member.origin ?? member.id, member, partner, nowMs);
    });
  const self = all.find(({ isSelf }) => isSelf);
  const pinned = [...partners.values()].map((partner) => otherRow(partner.origin, undefined, partner, nowMs));
  return [ownRow(status, self), ...others, ...pinned];
};

/** Returns whether a node is outbound-only. Such a node has a name instead of an origin. */
export const isOutboundOnly = ({ member, name }: Pick<NodeRow, "member" | "name">): boolean =>
  (member === undefined || member.origin !== undefined) && !name.includes("://");

export const labelOf = (name: string): string => name.replace(/^repl:\/\//, "");

export const needsAttention = ({ tone }: NodeState): boolean => tone === "trouble" || tone === "warning";

const ownRow = (status: NodeStatus, member: MemberJson | undefined): NodeRow => {
  const name = status.origin ?? "Standalone node";
  const role = status.site ? "site" : member ? roleOf(member) : status.readOnly ? "reader" : "full";
  return {
    name,
    label: labelOf(name),
    isSelf: true,
    role,
    ...ONLINE,
    lastSeenAt: undefined,
    lagMs: undefined,
    version: status.version,
    areas: status.site,
    member,
    partner: undefined,
  };
};

const otherRow = (
  name: string,
  member: MemberJson | undefined,
  partner: NodePartnerJson | undefined,
  nowMs: number,
): NodeRow => {
  const { contact, report } = member ?? {};
  const isOnline = isOnlineNow(name, member, partner, nowMs);
  const areas = member?.site ?? partner?.site;
  const seenTimes = [contact?.lastSeenAt, report?.at, partner?.lastPullAt, partner?.lastSuppliedAt];
  return {
    name,
    label: labelOf(name),
    isSelf: false,
    role: areas ? "site" : member ? roleOf(member) : "full",
    ...stateOf(member, partner, isOnline),
    isOnline,
    lastSeenAt: isOnline ? undefined : latestOf(seenTimes),
    lagMs: lagOf(freshReport(member, nowMs), partner, isOnline),
    version: contact?.version ?? report?.version ?? partner?.peer?.software.replace(/^concordat[/ ]/, ""),
    areas,
    member,
    partner,
  };
};

const roleOf = ({ role }: MemberJson): NodeRole => (role === "writer" ? "full" : role);

const isOnlineNow = (
  name: string,
  member: MemberJson | undefined,
  partner: NodePartnerJson | undefined,
  nowMs: number,
): boolean | undefined => {
  if (partner?.connected) return true;
  // A site may be connected to another full node.
  if (member?.contact) return member.contact.isOnline;
  if (partner?.state === "unreachable" || partner?.state === "name-not-resolved") return false;
  if (partner?.state === "in-sync" || partner?.state === "catching-up") return true;
  if (member?.answers !== undefined) return member.answers;
  if (partner?.state === "away" && isOutboundOnly({ name, member })) return false;
  if (freshReport(member, nowMs)) return true;
  return isOutboundOnly({ name, member }) ? false : undefined;
};

const ONLINE: NodeState = { state: "Online", tone: "well", isOnline: true };

/** Returns the state to display for a node. If several states apply, the most important one is chosen. */
const stateOf = (
  member: MemberJson | undefined,
  partner: NodePartnerJson | undefined,
  isOnline: boolean | undefined,
): Omit<NodeState, "isOnline"> => {
  const { contact, isRetiring, answers } = member ?? {};
  const hasProblem = member?.report?.worst !== undefined;
  const link = partner && { state: headingOf(partner.state), tone: toneOfState(partner.state) };
  if (link?.tone === "trouble") return link;
  if (contact?.isOverdue) return { state: "Overdue", tone: "trouble" };
  if (answers === false && !isOnline) return { state: "Not responding", tone: "trouble" };
  if (contact?.writesWaitingAt.length) return { state: "Writes waiting", tone: "warning" };
  if (contact?.isStalled) return { state: "Not replicating", tone: "warning" };
  if (contact && hasProblem) return { state: "Reports a problem", tone: "warning" };
  if (isRetiring) return { state: "Retiring", tone: "under-way" };
  if (isOnline === false) return { state: "Offline", tone: "neutral" };
  if (link?.tone === "under-way") return link;
  if (isOnline) return hasProblem ? { state: "Reports a problem", tone: "warning" } : ONLINE;
  return partner?.state === "supply-only" && link ? link : { state: "Not connected", tone: "neutral" };
};

const freshReport = (member: MemberJson | undefined, nowMs: number): MemberJson["report"] =>
  member?.report && nowMs - Date.parse(member.report.at) < REPORT_FRESH_MS ? member.report : undefined;

const lagOf = (
  report: MemberJson["report"],
  partner: NodePartnerJson | undefined,
  isOnline: boolean | undefined,
): number | undefined => {
  const isLinked = partner !== undefined && (partner.state !== "away" || !isOnline);
  const seconds = isLinked
    ? [partner.lag?.seconds, partner.behindBy?.seconds]
    : (report?.pullsFrom.map(({ lagSeconds }) => lagSeconds) ?? []);
  const highest = Math.max(-1, ...seconds.filter((one) => one !== undefined));
  // A node that is not online may have unreported changes, so a lag of 0 would be misleading.
  return highest > 0 || (highest === 0 && isOnline) ? highest * 1_000 : undefined;
};
