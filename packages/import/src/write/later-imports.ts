import { notesIn, type Replica } from "@concordat/replica";
import { type ImportNotes, withNotes } from "./import-notes.js";
import type { ImportRequest } from "./import-request.js";
import { listImports } from "./import-runs.js";
import type { ImportSummary } from "./run-notes.js";

/** A file whose import wrote nothing. Only an export has a `print`. */
export type ImportedFile = Pick<ImportSummary, "file" | "kind" | "print">;

/**
 * Returns the files of the later imports that are still in force, and that may have the same rows as the import `id`.
 * The oldest comes first. An unchanged row writes nothing, so an undo cannot tell that those files have the row too.
 *
 * @param imports the node's imports, newest first
 */
export const findLaterFiles = (imports: readonly ImportSummary[], id: string): string[] => {
  const [own, ...later] = imports.slice(0, imports.findIndex((one) => one.id === id) + 1).reverse();
  if (own === undefined) return [];
  // A rerun of the same file that wrote nothing is part of what the user wants to undo.
  const unchangedAfter = ({ unchanged = [] }: ImportSummary): ImportedFile[] =>
    unchanged.filter(({ file }) => file !== own.file || file === "-");
  const files = [
    ...unchangedAfter(own),
    ...later.flatMap((one) => [...(one.undoneAt === undefined ? [one] : []), ...unchangedAfter(one)]),
  ]
    .filter(({ kind }) => kind === undefined || own.kind === undefined || kind === own.kind)
    .map(({ file }) => file);
  return [...new Set(files.reverse())].reverse();
};

/** Limits the size of a summary, if a script imports the same rows under a new file name every time. */
const UNCHANGED_FILES_MAX = 100;

/**
 * Records an import that wrote nothing, in the summary of the newest import that is in force. With a record of its own,
 * it would count as the last import, and `--undo` would do nothing.
 */
export const noteUnchangedImport = async (replica: Replica, { file, kind, print }: ImportedFile): Promise<void> => {
  if (print !== undefined)
    await withNotes(replica, async (notes) => {
      const others = (await readUnchangedExports(notes)).filter((one) => one.file !== file);
      const all = [...others, { file, print, importedAt: notes.now }].slice(-UNCHANGED_FILES_MAX);
      notesIn(notes.transaction).write(UNCHANGED_EXPORTS, JSON.stringify(all));
    });
  const id = (await listImports(replica)).find(({ undoneAt }) => undoneAt === undefined)?.id;
  if (id === undefined) return;
  await withNotes(replica, (notes) => {
    const newest = notes.runs.get(id);
    if (newest === undefined || (newest.file === file && newest.kind === kind && file !== "-")) return;
    const others = newest.unchanged?.filter((one) => one.file !== file || one.kind !== kind) ?? [];
    notes.noteRun({ id, unchanged: [...others, { file, kind }].slice(-UNCHANGED_FILES_MAX) });
  });
};

/** The name of the note that lists the exports whose last import wrote no value, and so may have left no receipts. */
const UNCHANGED_EXPORTS = "unchanged exports";

const readUnchangedExports = async ({
  transaction,
}: ImportNotes): Promise<readonly { file: string; print: string; importedAt: string }[]> =>
  JSON.parse((await notesIn(transaction).read([UNCHANGED_EXPORTS]))[0] ?? "[]");

/**
 * Adds the fingerprint of a sheet's last import to `prints`, if that import wrote nothing. An upload is no sheet,
 * because an upload with the same name and rows may undo the edits of another upload.
 */
export const addUnchangedPrint = async (
  replica: Replica,
  { file, sheet }: ImportRequest,
  prints: Record<string, boolean>,
): Promise<void> => {
  if (sheet === undefined) return;
  const add = async (notes: ImportNotes): Promise<void> => {
    const last = (await readUnchangedExports(notes)).find((one) => one.file === file);
    const hasWrittenSince = (time: string): boolean =>
      [...notes.runs.values()].some((one) => one.file === file && (one.wroteAt ?? one.startedAt) >= time);
    if (last && !hasWrittenSince(last.importedAt)) prints[last.print] ??= false;
  };
  await withNotes(replica, add, true);
};
