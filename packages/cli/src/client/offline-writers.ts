import type { MemberJson, NodePartnerJson, NodeStatus } from "@concordat/daemon";

/** Members exchange reports more often than this, so an older report means that the node is offline. */
export const REPORT_FRESH_MS = 60_000;

/** A node that accepts writes, and whose latest writes may not have reached this node. */
export interface OfflineWriter {
  readonly origin: string;
  /**
   * The latest time up to which the node's writes are known to have arrived. Absent if the node has never been heard
   * from.
   */
  readonly lastHeardAt?: string;
}

/**
 * Returns the nodes whose writes cannot reach this node through any chain of working links. Links between other nodes
 * are taken from the information in `concordat members`: which nodes each member pulls from, and which full node each
 * site follows.
 */
export const offlineWriters = (
  { partners }: Pick<NodeStatus, "partners">,
  members: readonly MemberJson[],
  nowMs: number,
): OfflineWriter[] => {
  const nodes = nodesByOrigin(partners, members);
  const reached = new Set(
    [...nodes.values()].filter(({ member, link }) => member?.isSelf || (link && isWorking(link))),
  );
  // The loop also visits the nodes that it adds to the set.
  for (const { member } of reached) {
    if (member?.isSelf) continue;
    for (const pull of freshReport(member, nowMs)?.pullsFrom ?? []) {
      const source = nodes.get(pull.origin);
      if (source && isWorking(pull) && isRunning(source, nowMs)) reached.add(source);
    }
  }
  const isReached = (node: KnownNode | undefined): boolean => node !== undefined && reached.has(node);
  const followsReached = ({ member: { contact } = {} }: { member?: Pick<MemberJson, "contact"> }): boolean =>
    contact?.isOnline === true && isReached(nodes.get(contact.follows ?? ""));
  return [...new Set(nodes.values())]
    .filter((node) => isWriter(node) && !isReached(node) && !followsReached(node))
    .map(({ origin, member, link }) => {
      const lastHeardAt = member?.contact?.writesArrivedUntil ?? link?.lastPullAt ?? member?.report?.at;
      return { origin, ...(lastHeardAt !== undefined && { lastHeardAt }) };
    });
};

/** A node that is a cluster member, a partner that this node pulls from, or both. */
interface KnownNode {
  readonly origin: string;
  readonly member?: MemberJson;
  link?: NodePartnerJson;
}

/** Indexes the nodes by their current and former origins, because `server.toml` may still use a former origin. */
const nodesByOrigin = (
  partners: readonly NodePartnerJson[],
  members: readonly MemberJson[],
): ReadonlyMap<string, KnownNode> => {
  const known = members.flatMap((member) => (member.origin === undefined ? [] : [{ origin: member.origin, member }]));
  const nodes = new Map<string, KnownNode>(known.map((node) => [node.origin, node]));
  for (const node of known)
    for (const former of node.member.formerOrigins ?? []) if (!nodes.has(former)) nodes.set(former, node);
  for (const link of partners) {
    if (link.direction === "supply") continue;
    const node: KnownNode = nodes.get(link.origin) ?? { origin: link.origin };
    node.link = link;
    nodes.set(link.origin, node);
  }
  return nodes;
};

const isWriter = ({ member, link }: KnownNode): boolean => link !== undefined || member?.role !== "reader";

const isWorking = ({ state }: { readonly state: string }): boolean => state === "in-sync" || state === "catching-up";

const freshReport = (member: MemberJson | undefined, nowMs: number): MemberJson["report"] =>
  member?.report && nowMs - Date.parse(member.report.at) < REPORT_FRESH_MS ? member.report : undefined;

/** Returns whether a node is running, given that another member has reported a working link to it. */
const isRunning = ({ member, link }: KnownNode, nowMs: number): boolean => {
  // An idle site sends no reports, so use the connection state that the full nodes report for it.
  if (member?.contact) return member.contact.isOnline;
  // If this node's own link has just failed, a fresh report may date from before the failure. The state `away` is not a
  // failure, because an outbound-only node may be connected to other full nodes instead.
  const silentMs = (link?.lag?.secondsMax ?? Number.POSITIVE_INFINITY) * 1_000;
  const hasJustFailed = link?.state !== "away" && silentMs < REPORT_FRESH_MS;
  return !hasJustFailed && (member === undefined || freshReport(member, nowMs) !== undefined);
};
