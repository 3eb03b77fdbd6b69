import {
  checkOwnWrites,
  checkSynced,
  extraRowsOf,
  observeOverdue,
  reviewGaps,
  reviewRejections,
} from "../checks/tablet-check.js";
import { lacksParent } from "../checks/user-intent.js";
import { findRow } from "../model/row.js";
import { check } from "../model/violation.js";
import type { RunContext } from "../world/run-context.js";
import type { Tablet } from "../world/tablet.js";
import type { NetworkFault } from "../world/tablet-network.js";
import { eventually, turns } from "../world/test-clock.js";
import { codeOf } from "./write-transaction.js";

/** A client waits less than this before it tries again, and longer before a request times out. */
const BACKOFF_MS_MAX = 120_000;

/** The errors with which the network's faults reach the application. */
const FAULT_CODES = [
  "offline",
  "unauthorized",
  "wrong_user",
  "wrong_site",
  "server_busy",
  "invalid_request",
  "request_too_large",
];

const SERVES_STRANGER = "a node serves a device of another cluster, or a user whose areas it lacks";

/** Connects a tablet to its server until it has synced or has failed, and checks the result. */
export const syncTablet = async (
  run: RunContext,
  tablet: Tablet,
  faults: readonly (NetworkFault | undefined)[] = [],
): Promise<void> => {
  const { network, server } = tablet;
  const { clientId } = network;
  const siteRefusal = tablet.isAtWrongSite ? "wrong_site" : undefined;
  const refusal = server.isForeign ? "wrong_database" : siteRefusal;
  const crashesBefore = run.events.counts.get("crashes of a node");
  const hasCrashed = (): boolean =>
    tablet.disk.hasCrashed || server.disk.hasCrashed || run.events.counts.get("crashes of a node") !== crashesBefore;
  const isRacing = server.racingWork !== undefined;
  const mayBeBehind = tablet.hasChangedServer || server.hasSwitchedHub;
  const { serverUuid } = server.db;
  /** A concurrent pull can give the node a new server UUID, which ends its open requests with `server_busy`. */
  const wasReplaced = (): boolean => isRacing && !hasCrashed() && server.db.serverUuid !== serverUuid;
  const hasFailed = (): boolean => network.hasFailed || (network.isHeldBack && mayBeBehind);
  if (run.mayHaveGaps) await observeOverdue(tablet);
  network.resume(faults);
  let failure: unknown;
  try {
    if (tablet.autoSync) await letSync(run, tablet, () => hasFailed() || hasCrashed(), refusal);
    else await syncTabs(run, tablet);
  } catch (error) {
    failure = error;
  }
  const isDisturbed = hasFailed() || hasCrashed();
  await network.suspend();
  await turns(2);
  run.throwErrors();
  const code = codeOf(failure);
  const isExpected =
    hasCrashed() ||
    (refusal !== undefined && code === refusal) ||
    (code === "server_busy" && wasReplaced()) ||
    (hasFailed() && FAULT_CODES.includes(code ?? ""));
  if (failure !== undefined && !isExpected) throw failure;
  check(!refusal || failure || tablet.autoSync, SERVES_STRANGER, () => tablet.name);
  await tablet.recover();
  await server.recover();

  if (clientId !== undefined && clientId !== network.clientId) observeRenewal(run, tablet);
  tablet.outbox.observeReferences(await tablet.rows());
  reviewGaps(run, tablet);
  reviewRejections(run, tablet);
  await observeCache(run, tablet);
  tablet.isUpToDate = failure === undefined && !refusal && !isRacing && !(tablet.autoSync && isDisturbed);
  tablet.serverToken = server.db.token();
  if (tablet.isUpToDate) await checkSynced(tablet);
  if (tablet.isUpToDate && (await extraRowsOf(tablet)).length > 0) run.events.add("syncs with subscribed entries");
  if (!isRacing && !server.isDeadEnd) await checkOwnWrites(run, tablet);
};

/** Records the parts of a tablet's cache on which the fate of its uploads depends. */
const observeCache = async ({ ledger }: RunContext, tablet: Tablet): Promise<void> => {
  const rows = await tablet.rows();
  for (const fact of ledger.facts.values()) {
    if (fact.field !== "image" || fact.author !== tablet.name) continue;
    const image = findRow(rows, fact.uuid)?.fields.image;
    const mayDrop = tablet.deletionTargets.has(fact.uuid);
    if (fact.executions > 0 || fact.isStray) fact.isEvicted ||= mayDrop && image !== fact.id;
    else fact.isOutOfWindow ||= lacksParent(tablet, rows, fact.uuid);
  }
};

/** Records that a client has changed its ID, because it has met a node that may lack its expired transactions. */
const observeRenewal = (run: RunContext, tablet: Tablet): void => {
  tablet.renewedAtMs = run.nowMs;
  for (const fact of run.ledger.facts.values())
    fact.isForgotten ||= fact.author === tablet.name && fact.isStray && run.mayHaveGaps;
};

/** Syncs the user's tab, and sometimes the other tab at the same time. */
const syncTabs = async ({ chance }: RunContext, { db, otherTab }: Tablet): Promise<void> => {
  const otherSync = otherTab && chance.is(0.5) ? turns(chance.below(3)).then(() => otherTab.sync()) : undefined;
  for (const result of await Promise.allSettled([db.sync(), otherSync]))
    if (result.status === "rejected") throw result.reason;
};

/** Waits until a client with `autoSync` has caught up without being asked to, or until a fault has struck. */
const letSync = (
  run: RunContext,
  tablet: Tablet,
  isDisturbed: () => boolean,
  refusal: string | undefined,
): Promise<void> =>
  eventually(async () => {
    const { clock, db, name, network, server } = tablet;
    clock.fire((ms) => ms < BACKOFF_MS_MAX);
    await network.quiet();
    if (isDisturbed() || run.errors.length > 0) return;
    if (refusal) return check(db.status().problem?.code === refusal, SERVES_STRANGER, () => name);
    check(network.pollingAt === server, "autoSync has stalled", () => `${name}: ${db.status().problem}`);
    if (await server.hasOutdatedList(name, tablet.subscriptions)) {
      server.endLongPolls();
      await network.quiet();
      if (isDisturbed()) return;
    }
    await checkSynced(tablet);
  });
