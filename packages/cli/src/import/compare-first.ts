import { createHash } from "node:crypto";
import type { ImportRow, KeyProposal } from "@concordat/http-api/imports";
import type { OpenedImport } from "./open-import.js";
import { type SendOptions, type SentRows, sendRows } from "./send.js";

/** What an import would do. */
export interface Comparison {
  readonly sent: SentRows;
  /** The attribute by whose value a row finds its entry. */
  readonly key?: string | undefined;
  /** A row that may be a changed entry, or a new one. */
  readonly doubt?: KeyProposal & { readonly line: number };
  readonly isNothing: boolean;
  /** Of an export that differs from what is there only because that was changed since: the same for the same rows. */
  readonly uneditedPrint: string | undefined;
}

const SAMPLE_MAX = 1_000;

/**
 * Compares a file with the entries that are there, and writes nothing. A row of a list that is none of them may be one
 * that has changed: then a unique attribute, or else the values, propose the column by which to find it.
 *
 * @param unique the attributes with `unique`; `undefined` if rows may only find entries by a key that was named
 */
export const compareFirst = async (
  opened: OpenedImport,
  options: SendOptions,
  unique: readonly string[] | undefined,
): Promise<Comparison> => {
  const { key } = options.request;
  const candidates = key === undefined ? unique : undefined;
  const sample: (ImportRow & { readonly line: number; readonly isNew: boolean })[] = [];
  const [print, stop] = [createHash("sha256"), new AbortController()];
  let hasBase = false;
  const hasValues = (name: string): boolean => sample.some((row) => row.isDerived && row.attributes[name] != null);
  const onAnswer: SendOptions["onAnswer"] = ({ counts }, batch, { outcomes }) => {
    for (const [at, { line, json }] of batch.entries()) {
      const isNew = outcomes[at] === "created";
      if (sample.length >= (isNew ? SAMPLE_MAX : SAMPLE_MAX / 2)) continue;
      const row: ImportRow = JSON.parse(json);
      sample.push(Object.assign(row, { line, isNew }));
      hasBase ||= (row.base ?? row.since) !== undefined;
    }
    if (hasBase) print.update(batch.map(({ json }) => json).join());
    if (counts.created > 0 && candidates?.some(hasValues)) stop.abort();
  };
  const request = { ...options.request, isPlan: true };
  const sent = await sendRows(opened.rowsBefore(), { ...options, request, onAnswer, signal: stop.signal });
  const compareBy = (key: string | undefined) => compareFirst(opened, { ...options, request: { ...request, key } }, []);
  if (stop.signal.aborted) return compareBy(candidates?.find(hasValues));
  const { created, changed, kept, deleted } = sent.counts;
  const isRead = sent.badRow === undefined && sent.failure === undefined;
  // Programs add lines of their own to an export.
  const edited = changed + sent.examples.contested.length + (opened.plan.kind === "table" ? created : 0);
  const uneditedPrint = isRead && hasBase && edited === 0 && kept + deleted > 0 ? print.digest("hex") : undefined;
  const found = { sent, key, isNothing: isRead && created + changed === 0, uneditedPrint };
  const rows = sample.filter(({ isDerived }) => isDerived);
  if (!candidates || created === 0 || rows.length === 0) return found;
  const proposed = await options.post<KeyProposal>("key", rows);
  if (proposed.key === undefined) return found;
  const line = rows[proposed.row ?? -1]?.line;
  // Without a line, all that it finds is equal.
  return line === undefined ? compareBy(proposed.key) : { ...found, doubt: { ...proposed, line } };
};
