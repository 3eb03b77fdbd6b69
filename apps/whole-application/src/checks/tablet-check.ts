import { checkRows, findRow, inFirstVersion, type Rows } from "../model/row.js";
import { check } from "../model/violation.js";
import { describeWrites, type Write } from "../model/write.js";
import { writeOfRejected } from "../world/client-messages.js";
import type { RunContext } from "../world/run-context.js";
import type { Tablet } from "../world/tablet.js";
import { DAY_MS } from "../world/test-clock.js";
import { contains } from "./ledger-check.js";

/** Checks that a tablet without unsent writes has exactly its user's part of the server's entries. */
export const checkSynced = async (tablet: Tablet): Promise<void> => {
  const { db, name, rights, schemaVersion, server } = tablet;
  check(db.status().unsent === 0, "a sync leaves unsent writes", () => name);
  const declared = (rows: Rows): Rows =>
    schemaVersion === 2 && server.schemaVersion === 2 ? rows : rows.map(inFirstVersion);
  const readable = await server.rowsFor(rights);
  const subject = `${name} at ${server.name}`;
  checkRows(declared(await tablet.rows()), declared(readable), "a tablet differs from its server", subject);
};

/**
 * Returns whether a client of version 0.8.0 may have rejected these writes together with an earlier transaction,
 * although the creation of their entry is still waiting for an answer.
 */
const mayBeEarlyFollower = (run: RunContext, tablet: Tablet, code: string, writes: readonly Write[]): boolean => {
  const isRejected = [...tablet.expectedRejections].some((one) => one.startsWith(`${code} `));
  if (!tablet.library.isReleased || !isRejected || tablet.db.status().unsent === 0) return false;
  const needed = writes.flatMap(({ fields, uuid }) => [uuid, ...Object.values(fields).map(String)]);
  const isCreatedHere = (uuid: string): boolean => writes.some((write) => write.op === "create" && write.uuid === uuid);
  return needed.some((uuid) => !isCreatedHere(uuid) && run.ledger.entries.get(uuid)?.creations === 0);
};

/** Records the tablet's rejected writes in the ledger, and checks that a node has rejected them for that reason. */
export const reviewRejections = (run: RunContext, tablet: Tablet): void => {
  const { db, expectedRejections, name, reviewedRejections } = tablet;
  for (const item of db.status().rejected) {
    const writes = item.writes.map(writeOfRejected);
    const isExplained =
      reviewedRejections.has(item.id) ||
      writes.some(({ uuid }) => expectedRejections.has(`${item.code} ${uuid}`)) ||
      mayRejectUpload(run, tablet, item.code, writes) ||
      mayBeEarlyFollower(run, tablet, item.code, writes);
    const describe = (): string => `${name} lists ${describeWrites(writes)} with ${item.code}`;
    check(isExplained, "a client lists a rejection that no node has sent", describe);
    reviewedRejections.add(item.id);
    for (const fact of writes.flatMap((write) => run.ledger.factsOf(write)))
      run.ledger.reject(fact, item.mayHaveBeenApplied ? "uncertain" : "certain");
  }
};

/** Returns whether a client has a reason to reject an upload itself, together with the writes that depend on it. */
const mayRejectUpload = (run: RunContext, tablet: Tablet, code: string, writes: readonly Write[]): boolean => {
  const [upload] = writes;
  if (upload === undefined || !("image" in upload.fields)) return false;
  // The entry's creation has been rejected, or no node has applied it because it follows a rejected transaction.
  const isUncreated = run.ledger.entry(upload.uuid).creations === 0 && tablet.expectedRejections.size > 0;
  if (code === "entry_not_found")
    return isUncreated || [...tablet.expectedRejections].some((one) => one.endsWith(upload.uuid));
  // The device may have dropped a confirmed file by the time that it has to send the file again.
  const isConfirmed = run.ledger.factsOf(upload).some(({ executions, isStray }) => executions > 0 || isStray);
  // Only an upload that fails can delay other writes for long.
  const isStalled = code === "upload_stalled" && tablet.network.hasFailedUpload;
  return run.exemptions.cover({ "upload-given-up": isStalled || (code === "file_lost" && isConfirmed) });
};

/**
 * Checks that a user still sees their own writes of the last day, whether they are unsent or were confirmed by another
 * node. This covers the writes that nobody has removed, in entries that are still on the tablet.
 */
export const checkOwnWrites = async (run: RunContext, tablet: Tablet): Promise<void> => {
  const rows = await tablet.rows();
  for (const fact of run.ledger.facts.values()) {
    if (fact.author !== tablet.name || fact.madeAtMs < run.nowMs - DAY_MS / 2 || fact.field === "image") continue;
    const { deletions, isRejectedButApplied } = run.ledger.entry(fact.uuid);
    const isRemoved = fact.isReplaced || fact.isReleased || tablet.replacedMarkers.has(fact.id);
    if (fact.rejection || isRemoved || deletions > 0 || isRejectedButApplied) continue;
    const row = findRow(rows, fact.uuid);
    const isDeclared = fact.field !== "channel" || tablet.server.schemaVersion === 2;
    if (!row || !isDeclared || contains(run, row, fact)) continue;
    const isForgotten = fact.executions > 0 && fact.madeAtMs < tablet.renewedAtMs && run.hasLastedForADay;
    // A site that switches to a lagging hub can get an older copy of an entry that had left its areas.
    const mayHaveReturned = run.events.counts.has("steps: switch") && new Set(run.ledger.areasOf(fact.uuid)).size > 1;
    const isCovered = run.exemptions.cover({
      "forgotten-after-gap": isForgotten || fact.isForgotten || (fact.executions > 0 && mayHaveReturned),
    });
    check(isCovered, "a user's own write is missing", () => `${fact.id} on ${tablet.name}`);
  }
};
