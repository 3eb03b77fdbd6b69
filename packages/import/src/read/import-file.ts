import { randomUUID } from "node:crypto";
import { resolve } from "node:path";
import { parseJson } from "@concordat/json";
import { mergeKindOf, type Replica, type Uuid } from "@concordat/replica";
import { EntryRules } from "../write/entry-rules.js";
import { withNotes } from "../write/import-notes.js";
import { readImportRequest } from "../write/import-request.js";
import { importRows } from "../write/import-rows.js";
import { listImports } from "../write/import-runs.js";
import { RowSearch } from "../write/row-search.js";
import { textsAmong } from "../write/typed-row.js";
import { decisionOf } from "./decision.js";
import type { Schema } from "./import-options.js";
import { openImport } from "./open-import.js";
import { rowsOf } from "./plan.js";
import { doubtRefusal, dryRunFailure, expectDecided, importFailure, type MatchOptions } from "./refusals.js";
import { type SendOptions, sendRows } from "./send.js";

/** The options of `importFile`. Each has the meaning of the `concordat import` flag with the same name. */
export interface FileImportOptions extends Omit<MatchOptions, "textsAmong"> {
  readonly dryRun?: boolean | undefined;
}

/** What an import wrote, or what a dry run would write. */
export interface FileImportResult {
  /** The ID to pass to `undoImport`. It is `undefined` if nothing was written. */
  readonly id: Uuid | undefined;
  readonly created: number;
  readonly updated: number;
  readonly unchanged: number;
  /** The numbers of rows that were skipped because their entries were changed or deleted in the database. */
  readonly skipped: { readonly changed: number; readonly deleted: number };
  /** The number of entries that earlier imports of the same list created, and that the file no longer has. */
  readonly missing: number;
}

/**
 * Imports a CSV, JSON or LDIF file into a replica, as `concordat import --yes` does.
 *
 * @throws CommandError if the file and the options leave something open, in which case nothing is written, or if a row
 * is rejected, in which case earlier batches remain. Its `remedy` names the option that decides.
 *
 * @example
 * ```ts
 * import { importFile } from "@concordat/import/file";
 * import type { Replica } from "@concordat/replica";
 *
 * export const importPrices = (replica: Replica) => importFile(replica, "prices.csv", { kind: "product", key: "sku" });
 * ```
 */
export const importFile = async (
  replica: Replica,
  path: string,
  options: FileImportOptions = {},
): Promise<FileImportResult> => {
  const [kind, area] = [options.kind || undefined, options.area || undefined];
  const texts = (names: readonly string[]) => textsAmong(replica, names, kind);
  const opened = await openImport(path, { ...options, textsAmong: texts }, schemaOf(replica));
  try {
    const file = path === "-" ? path : resolve(path);
    const imports = await listImports(replica);
    const last = imports.find((one) => one.file === file);
    // An interrupted import continues under its old ID, so that an undo covers both parts.
    const isResumed = last && !last.isComplete && last.undoneAt === undefined && file !== "-";
    const id = isResumed ? last.id : (randomUUID() as Uuid);
    const restarts = options.key === false ? ("new" as const) : undefined;
    const request = { ...opened.request, id, file, kind, area, restarts, replaces: options.replace };
    const search = await RowSearch.open(replica, request);
    const post = ((_route: string, body: unknown) =>
      importRows(replica, readImportRequest(parseJson(String(body))), search)) as SendOptions["post"];

    const plan = await sendRows(opened.rowsBefore(), { request: { ...request, isPlan: true }, post });
    expectDecided(path, opened.plan, plan, options);
    const decision = decisionOf(plan, imports, file);
    if (decision.kind === "doubt") throw doubtRefusal(path, decision.doubt);
    const isNeedless = decision.kind === "nothing" || decision.kind === "imported-before";
    const { dryRun } = options;
    const chosen = {
      ...request,
      replaces: request.replaces || decision.kind === "put-back",
      isPlan: dryRun,
      isTrial: dryRun,
    };
    const rows = dryRun ? opened.rowsBefore() : rowsOf(opened.text, opened.plan);
    const sent = isNeedless ? plan : await sendRows(rows, { request: chosen, post });
    const failure = dryRun ? dryRunFailure(path, sent) : importFailure(path, sent, false);
    if (failure) throw failure;

    const isRecorded = !dryRun && (sent.written > 0 || isResumed);
    if (isRecorded) await withNotes(replica, (notes) => notes.noteRun({ id, isComplete: true, print: sent.print }));
    const { created, changed: updated, same: unchanged, kept: changed, deleted } = sent.counts;
    const { missing } = plan;
    return { id: isRecorded ? id : undefined, created, updated, unchanged, skipped: { changed, deleted }, missing };
  } finally {
    opened.close();
  }
};

/** Returns the attribute settings of all kinds as one schema. */
const schemaOf = (replica: Replica): Schema =>
  Object.fromEntries(
    new EntryRules(replica)
      .all()
      .toReversed()
      .flatMap(([schema]) => Object.keys(schema).map((name) => [name, { merge: String(mergeKindOf(schema, name)) }])),
  );
