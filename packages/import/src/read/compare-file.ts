import { randomUUID } from "node:crypto";
import { keyColumnsOf, keyFields } from "../write/import-request.js";
import { findEarlierRows } from "./earlier-rows.js";
import { describeReading } from "./file-reading.js";
import type { ImportTarget } from "./import-target.js";
import type { OpenedImport } from "./open-import.js";
import { expectAccepted } from "./refusals.js";
import { type SendOptions, sendRows } from "./send.js";
import type { SentRows } from "./sent-rows.js";

/** The result of a comparison, with the settings for reading and sending the file afterwards. */
interface ComparedFile {
  readonly opened: OpenedImport;
  readonly sending: SendOptions;
  readonly sent: SentRows;
}

/**
 * Compares a file with the database, without writing anything.
 *
 * LDAP ignores the case of attribute names. The attribute names in an LDIF file are therefore changed to the case that
 * the database uses, and the comparison is then repeated as a new attempt.
 *
 * @internal
 */
export const compareFile = async (
  target: Pick<ImportTarget, "sender">,
  opened: OpenedImport,
  { request, only }: Pick<SendOptions, "request" | "only">,
): Promise<ComparedFile> => {
  const compared = await compareOnce(target, opened, { request, only });
  const spellings = [...compared.sent.misfits.values()].flatMap((one) => ("spelling" in one ? one.spelling : []));
  if (opened.plan.kind !== "ldif" || opened.plan.spellings || spellings.length === 0)
    return withEarlierRows(target, compared);
  const respell = (column: string): string =>
    spellings.find((name) => name.toLowerCase() === column.toLowerCase()) ?? column;
  const key = keyFields(keyColumnsOf(request).map(respell));
  const respelled = { ...opened, plan: { ...opened.plan, spellings } };
  const reading = JSON.stringify(describeReading(respelled.plan, opened.encoding));
  return compareFile(target, respelled, { request: { ...request, ...key, reading, attempt: randomUUID() }, only });
};

/**
 * Writes the rows of a compared file in transactions that are rolled back, so that a faulty row stops the import before
 * its first write.
 *
 * @throws CommandError if the node rejects a row
 */
export const tryFile = async (name: string, { opened, sending, sent }: ComparedFile): Promise<void> => {
  if (!sent.needsTrial || sent.written === 0) return;
  const request = { ...sending.request, isPlan: true, isTrial: true };
  const lines = request.references ? undefined : sent.writingLines;
  const tried = await sendRows(opened.rowsBefore(), { ...sending, request, lines });
  tried.suggestedKey ??= sent.suggestedKey;
  expectAccepted(name, tried);
};

const compareOnce = async (
  target: Pick<ImportTarget, "sender">,
  opened: OpenedImport,
  options: Omit<SendOptions, "post">,
): Promise<ComparedFile> => {
  const sending = { ...options, post: await target.sender(options.request) };
  const sent = await sendRows(opened.rowsBefore(), { ...sending, request: { ...options.request, isPlan: true } });
  const { reading } = options.request;
  if (reading && sent.readings) sent.hasNewReading = !sent.readings.includes(reading);
  return { opened, sending, sent };
};

/** Repeats the comparison as a new attempt if some of the new rows have entries from an earlier reading. */
const withEarlierRows = async (target: Pick<ImportTarget, "sender">, compared: ComparedFile): Promise<ComparedFile> => {
  const { opened, sending, sent } = compared;
  const { entries, uncertain } = await findEarlierRows(opened, sending, sent);
  sent.uncertainRow = uncertain;
  if (uncertain || entries.size === 0) return compared;
  const request = { ...sending.request, attempt: randomUUID() };
  return compareOnce(target, opened, { ...sending, request, earlierEntries: entries });
};
