import { encodeText } from "@concordat/protocol";
import type { Operation, Row } from "@concordat/storage";
import { localNotesFrom, nameOfLocalNoteKey } from "../database/key-space.js";
import { OBSOLETE_NOTE } from "../database/local-notes.js";
import type { MigrationStep } from "./migration-step.js";
import { stepOverRows } from "./step-over-rows.js";

/*
 * The imports of version 2.0 and earlier kept local notes about every imported entry, key and transaction. Those notes
 * have hashes of cells, and the values that an import has replaced.
 */

const SUMMARY_FIELDS = ["id", "file", "startedAt", "wroteAt", "isComplete", "undoneAt"];

/** Removes those notes, except for the summary by which each import is listed, resumed and undone. */
export const REMOVE_IMPORT_NOTES: MigrationStep = {
  name: "import-notes",
  run: (database, context) =>
    stepOverRows(database, context, localNotesFrom(""), async (rows) => {
      const operations = rows.flatMap(convertNote);
      if (operations.length > 0) await database.store.commit({ operations });
    }),
};

const convertNote = ({ key, value }: Row): Operation[] => {
  const name = nameOfLocalNoteKey(key);
  if (OBSOLETE_NOTE.test(name)) return [{ key, value: undefined }];
  if (!name.startsWith("import ")) return [];
  return [{ key, value: encodeText(JSON.stringify(JSON.parse(new TextDecoder().decode(value)), SUMMARY_FIELDS)) }];
};
