import { randomUUID } from "node:crypto";
import { keyColumnsOf, keyFields } from "../write/import-request.js";
import type { ImportTarget } from "./import-target.js";
import type { OpenedImport } from "./open-import.js";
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
  const sending = { request, only, post: await target.sender(request) };
  const sent = await sendRows(opened.rowsBefore(), { ...sending, request: { ...request, isPlan: true } });
  const spellings = [...sent.misfits.values()].flatMap((one) => ("spelling" in one ? one.spelling : []));
  if (opened.plan.kind !== "ldif" || opened.plan.spellings || spellings.length === 0) return { opened, sending, sent };
  const respell = (column: string): string =>
    spellings.find((name) => name.toLowerCase() === column.toLowerCase()) ?? column;
  const key = keyFields(keyColumnsOf(request).map(respell));
  const respelled = { ...opened, plan: { ...opened.plan, spellings } };
  return compareFile(target, respelled, { request: { ...request, ...key, attempt: randomUUID() }, only });
};
