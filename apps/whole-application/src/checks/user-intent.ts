// Compares what a node does with what a tablet's user meant, whatever the client has made of it in its requests.
import type { Fact } from "../model/ledger.js";
import { familyOf, findRow, isSameRow, type Row, type Rows } from "../model/row.js";
import { check } from "../model/violation.js";
import { describeWrite, type Write } from "../model/write.js";
import type { RunContext } from "../world/run-context.js";
import type { Tablet } from "../world/tablet.js";

/**
 * Checks that no order is paid twice, and that no transaction overtakes an upload to one of its entry's descendants.
 *
 * @param rows the rows of a node before it executes the transaction for the first time.
 */
export const checkIntent = (run: RunContext, tablet: Tablet, rows: Rows, writes: readonly Write[]): void => {
  const { ledger } = run;
  for (const write of writes) {
    const row = findRow(rows, write.uuid);
    const isPayment = write.addedTags.some((tag) => tablet.payments.has(tag));
    check(!isPayment || row?.fields.status === "open", "an order is paid although it is not open", () =>
      describeWrite(write),
    );

    const fact = ledger.factsOf(write).find(({ field }) => field !== "points" && field !== "image");
    if (!row || !fact) continue;
    const isOvertaken = (upload: Fact): boolean =>
      upload.field === "image" &&
      upload.author === tablet.name &&
      upload.madeAtMs < fact.madeAtMs &&
      !(
        upload.executions > 0 ||
        upload.rejection ||
        upload.isSuperseded ||
        upload.withdrawnBy.length > 0 ||
        upload.isOutOfWindow ||
        upload.isStray
      );
    // The client follows the parents that it sees, so a child with a new parent may belong to another family there.
    const family = familyOf(rows, row).map(({ uuid }) => uuid);
    if (family.some((uuid) => ledger.entry(uuid).reparentedOn.size > 0 || tablet.reparentedUuids.has(uuid))) continue;
    // A client cannot relate an upload to its ancestors once the entries between them have left the device.
    const { server, subscriptions } = tablet;
    const related = familyOf(server.rowsFor({ rights: server.rights, subscriptions }, rows), row);
    const overtaken = related.flatMap(({ uuid }) => ledger.entry(uuid).facts).find(isOvertaken);
    check(!overtaken, "a transaction overtakes an upload", () => `${describeWrite(write)} before ${overtaken?.id}`);
  }
};

/** Returns whether a window or a subscription keeps a photo's line off a tablet, which then cannot find the order. */
export const lacksParent = ({ server }: Tablet, rows: Rows, photo: string): boolean =>
  (server.hasWindow || server.hasSubscriptions) && !findRow(rows, findRow(rows, photo)?.fields.line);

/**
 * Returns whether the user had seen a node's row when they deleted it. Returns `undefined` if the user has deleted
 * several versions of the row, or if the row may differ in a way that the test cannot read.
 */
export const hasSeenRow = (
  { ledger }: RunContext,
  tablet: Tablet,
  row: Row,
  writes: readonly Write[],
): boolean | undefined => {
  const { facts, hasHiddenChange, isRepaired } = ledger.entry(row.uuid);
  const { image } = row.fields;
  // A page with the first schema cannot read `channel`. A file may still be on its way, or may replace an earlier file.
  const comparable = (one: Row): Row => ({ ...one, fields: { ...one.fields, channel: undefined, image: undefined } });
  const versions = tablet.deletedRows.filter(({ uuid }) => uuid === row.uuid);
  const hasUnseenFile = image !== undefined && !tablet.replacedMarkers.has(String(image));
  const isSeen = !hasUnseenFile && versions.some((one) => isSameRow(comparable(one), comparable(row)));
  if (tablet.retriedUuids.has(row.uuid)) return undefined;
  if (!isSeen) return false;
  // An earlier transaction has deleted the row on the device, and was then rejected.
  const targets = tablet.deletionTargets.get(row.uuid);
  if (!writes.some(({ op, uuid }) => op === "delete" && targets?.includes(uuid))) return undefined;
  const hasChannel = facts.some(({ field }) => field === "channel");
  const isCertain = versions.every((one) => isSameRow(one, row)) && !hasChannel && !hasHiddenChange && !isRepaired;
  return isCertain || undefined;
};
