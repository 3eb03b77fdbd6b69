import type { Replica } from "@concordat/replica";
import { withNotes } from "./import-notes.js";
import { listImports } from "./import-runs.js";
import type { ImportSummary } from "./run-notes.js";

export type ImportedFile = Pick<ImportSummary, "file" | "kind">;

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
export const noteUnchangedImport = async (replica: Replica, { file, kind }: ImportedFile): Promise<void> => {
  const id = (await listImports(replica)).find(({ undoneAt }) => undoneAt === undefined)?.id;
  if (id === undefined) return;
  await withNotes(replica, (notes) => {
    const newest = notes.runs.get(id);
    if (newest === undefined || (newest.file === file && newest.kind === kind && file !== "-")) return;
    const others = newest.unchanged?.filter((one) => one.file !== file || one.kind !== kind) ?? [];
    notes.noteRun({ id, unchanged: [...others, { file, kind }].slice(-UNCHANGED_FILES_MAX) });
  });
};
