import { setTimeout as wait } from "node:timers/promises";
import { type Areas, isCaller, type MembershipService, type NodeBackup, readJoinToken } from "@concordat/membership";
import type { ChangeId, RefreshOptions, RefreshOutcome, RefreshProgress, Replica } from "@concordat/replica";

export interface JoinOptions {
  /** A token from `concordat invite`, or from a program's `invite`. */
  readonly token: string;
  /** Merge this node's content with that of the topology. */
  readonly keepLocalChanges?: boolean | undefined;
  /** Replace this node's content by the topology's. Entries that only this node has go to `onDiscard`. */
  readonly discardLocalChanges?: boolean | undefined;
}

export interface JoinControl {
  readonly onProgress: (progress: JoinProgress) => void;
  readonly signal: AbortSignal;
}

/** Each begins after the previous ones are done. */
export type JoinProgress =
  | { readonly step: "reached" | "reached-back" | "waiting" | "admitted" | "exchanging" }
  | ({ readonly step: "refreshing" } & RefreshProgress);

export type JoinOutcome =
  | {
      readonly kind: "joined";
      readonly inviter: string;
      readonly entries: number;
      /** Whether a new change of each node has arrived at the other. */
      readonly isExchanging: boolean;
      /** Which of the two changes has not arrived, with the state of the link. */
      readonly missing?: string;
      /** The nodes that this one calls, if it has no open port. */
      readonly calls?: readonly string[];
      /** Only if this node is a site. */
      readonly site?: Areas;
      /** How the node made backups that had this origin before; absent if it made none. */
      readonly formerBackups?: Pick<NodeBackup, "everyMs" | "keepCount" | "directory">;
      /** This node had joined with that token before, and nothing was done. */
      readonly isRepeated?: true;
    }
  /** This node has content, and the caller did not say what to do with it. Nothing changed. A site cannot keep it. */
  | { readonly kind: "has-content"; readonly entries: number; readonly isForSite?: true }
  | Exclude<RefreshOutcome, { readonly kind: "refreshed" }>;

const APPROVAL_INTERVAL_MS = 2_000;
/** How long to wait for the first pulls before returning. */
const EXCHANGE_TIMEOUT_MS = 30_000;
const HEAL_TIMEOUT_MS = 30_000;
const FIRST_REQUEST_TIMEOUT_MS = 5_000;
const LOOK_INTERVAL_MS = 50;

/**
 * Joins a topology, takes its content, and checks that a change arrives in each direction. Call it again after an
 * interruption.
 *
 * @throws MembershipError if the join is refused, and ProtocolError; then nothing has changed
 */
export const joinTopology = async (
  service: MembershipService,
  replica: Replica,
  { token, keepLocalChanges = false, discardLocalChanges = false }: JoinOptions,
  { onProgress, signal }: JoinControl,
): Promise<JoinOutcome> => {
  const { isForSite } = readJoinToken(token);
  const { site, totals } = replica.status();
  const { liveEntries } = totals;
  // As a container does, which joins at each start.
  if (service.hasJoinedWith(token)) {
    const { origin: inviter } = readJoinToken(token);
    return { kind: "joined", inviter, entries: liveEntries, isExchanging: true, isRepeated: true };
  }
  // A site hands its writes over before it takes a new copy. Other content has no place in one.
  const keeps = keepLocalChanges && !isForSite;
  const isDecided = keeps || discardLocalChanges || site !== undefined;
  const isCopy = service.isCopied;
  if (liveEntries > 0 && !isDecided && !service.isMember)
    return { kind: "has-content", entries: liveEntries, ...(isForSite && { isForSite }) };
  const inviter = await becomeMember(service, token, { onProgress, signal });
  onProgress({ step: "admitted" });
  if (isCopy) await becomes(() => isLinked(replica, inviter) && !isForked(replica), HEAL_TIMEOUT_MS, signal);
  const refreshed = await refreshOnce(replica, {
    from: inviter,
    ...(keeps && { keepLocalChanges }),
    ...(discardLocalChanges && { discardLocalChanges }),
    signal,
    onProgress: (progress) => onProgress({ step: "refreshing", ...progress }),
  });
  if (refreshed.kind !== "refreshed") return refreshed;
  onProgress({ step: "exchanging" });
  const missing = await missingChange(service, replica, inviter, signal);
  const isExchanging = missing === undefined;
  if (isExchanging) await service.noteJoined(token);
  const { formerBackups } = service;
  const self = service.members.find(({ isSelf }) => isSelf);
  const others = replica.status().partners.filter(({ origin, type }) => type !== "allow-pull" && origin !== inviter);
  return {
    kind: "joined",
    inviter,
    entries: refreshed.entries,
    isExchanging,
    ...(missing && { missing }),
    ...(isCaller(self?.origin) && { calls: [inviter, ...others.map(({ origin }) => origin)] }),
    ...(service.site && { site: service.site }),
    ...(formerBackups && { formerBackups: howMade(formerBackups) }),
  };
};

const howMade = ({ everyMs, keepCount, directory }: NodeBackup) => ({ everyMs, keepCount, directory });

interface Refreshed {
  readonly kind: "refreshed";
  readonly entries: number;
}

/** Refreshes, unless the link did: it begins by itself when a join is repeated that was interrupted. */
const refreshOnce = async (
  replica: Replica,
  options: RefreshOptions & { readonly from: string; readonly signal: AbortSignal },
): Promise<Exclude<RefreshOutcome, { readonly kind: "refreshed" }> | Refreshed> => {
  for (;;) {
    while (replica.status().refresh !== undefined) await wait(LOOK_INTERVAL_MS, undefined, { signal: options.signal });
    if (isLinked(replica, options.from)) return { kind: "refreshed", entries: replica.status().totals.liveEntries };
    const outcome = await replica.refresh(options);
    if (outcome.kind !== "refused" || replica.status().refresh === undefined) return outcome;
  }
};

const isLinked = (replica: Replica, to: string): boolean =>
  replica.status().partners.some(({ origin, state }) => origin === to && state === "in-sync");

/**
 * Two copies of a disk write as one server. Links find that out, and give each its own, which saves a refresh.
 */
const isForked = (replica: Replica): boolean =>
  replica.status().partners.some(({ state }) => state === "duplicate-server-uuid");

/** Joins, and waits for approval if the invitation requires it. Returns the inviter's origin. */
const becomeMember = async (
  service: MembershipService,
  token: string,
  { onProgress, signal }: JoinControl,
): Promise<string> => {
  for (;;) {
    const { inviter, isWaiting } = await service.join(token, { onStep: (step) => onProgress({ step }), signal });
    if (!isWaiting) return inviter;
    onProgress({ step: "waiting" });
    await wait(APPROVAL_INTERVAL_MS, undefined, { signal });
  }
};

/**
 * Makes a change at both nodes that affects no entry, and waits until each has the other's. Returns what has not
 * arrived in time.
 */
const missingChange = async (
  service: MembershipService,
  replica: Replica,
  inviter: string,
  signal: AbortSignal,
): Promise<string | undefined> => {
  // The inviter and the other members begin to pull from this node once they hear from it.
  const theirs = await service.askForChange(inviter);
  await service.exchange();
  const link = () => replica.status().partners.find(({ origin }) => origin === inviter);
  const isReader = service.role === "reader";
  // Who has everything when it first asks is later sent only what is new, and need not be compared with every entry.
  await becomes(() => isReader || link()?.acknowledgedRuv !== undefined, FIRST_REQUEST_TIMEOUT_MS, signal);
  const ours = isReader ? undefined : await replica.announce();
  const hasArrivedHere = (): boolean =>
    theirs === undefined ? link()?.state === "in-sync" : hasSeen(replica.ruv(), theirs);
  // If many nodes relay changes, the inviter may have received this one from another node.
  const hasArrivedThere = (): boolean =>
    ours === undefined || link()?.hasOwnChanges === true || hasSeen(link()?.acknowledgedRuv, ours);
  if (await becomes(() => hasArrivedHere() && hasArrivedThere(), EXCHANGE_TIMEOUT_MS, signal)) return undefined;
  if (!hasArrivedHere()) return `what ${inviter} writes has not arrived here yet: ${link()?.message}`;
  return `what this node writes has not arrived at ${inviter} yet: concordat status there says why`;
};

const becomes = async (isSo: () => boolean, timeoutMs: number, signal: AbortSignal): Promise<boolean> => {
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += LOOK_INTERVAL_MS) {
    if (isSo()) return true;
    await wait(LOOK_INTERVAL_MS, undefined, { signal });
  }
  return false;
};

const hasSeen = (ruv: ReturnType<Replica["ruv"]> | undefined, { server, ts }: ChangeId): boolean =>
  (ruv?.get(server)?.seen ?? 0) >= ts;
