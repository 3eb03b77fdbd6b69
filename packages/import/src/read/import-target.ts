import { mapMembers, parseJson } from "@concordat/json";
import { declaredKinds, mergeKindOf, type Replica, type Uuid } from "@concordat/replica";
import { type EntryKind, nameScopeOfReplica } from "@concordat/replica/internal";
import { withNotes } from "../write/import-notes.js";
import { readImportRequest } from "../write/import-request.js";
import { importRows } from "../write/import-rows.js";
import { listImports } from "../write/import-runs.js";
import { type ImportedFile, noteUnchangedImport } from "../write/later-imports.js";
import { RowSearch } from "../write/row-search.js";
import type { ImportSummary } from "../write/run-notes.js";
import { textsAmong } from "../write/typed-row.js";
import { type UndoAnswer, undoImport } from "../write/undo-import.js";
import { rulesOfAll, type Schema } from "./import-options.js";
import type { SendOptions } from "./send.js";

/**
 * The database that receives an import: a replica in this process, or a daemon.
 *
 * @internal
 */
export interface ImportTarget {
  /** Returns the attribute settings of all kinds as one schema. */
  schema(): Promise<Schema>;
  /** Lists the recorded imports, newest first. */
  imports(): Promise<readonly ImportSummary[]>;
  /** Returns the attributes in `names` whose existing values are strings. */
  textsAmong(names: readonly string[], kind: string | undefined): Promise<readonly string[]>;
  /** Returns the function that sends the batches of one import. */
  sender(request: SendOptions["request"]): Promise<SendOptions["post"]>;
  /** Records that an import is complete. `print` is the fingerprint of its rows. */
  end(id: Uuid, print: string): Promise<void>;
  /** Records an import that wrote nothing, because the database already had its rows. */
  endUnchanged(imported: ImportedFile): Promise<void>;
  undo(id: Uuid): Promise<UndoAnswer>;
}

/**
 * Returns the import target for a replica in this process.
 *
 * @internal
 */
export const replicaTarget = (replica: Replica): ImportTarget => ({
  schema: async () => schemaOf(replica),
  imports: () => listImports(replica),
  textsAmong: (names, kind) => textsAmong(replica, names, kind),
  sender: async (request) => {
    const search = await RowSearch.open(replica, request);
    return ((_route: string, body: unknown) =>
      importRows(replica, readImportRequest(parseJson(String(body))), search)) as SendOptions["post"];
  },
  end: async (id, print) => {
    await withNotes(replica, (notes) => notes.noteRun({ id, isComplete: true, print }));
  },
  endUnchanged: (imported) => noteUnchangedImport(replica, imported),
  undo: (id) => undoImport(replica, id),
});

const schemaOf = (replica: Replica): Schema => {
  const { byName } = nameScopeOfReplica(replica).kinds;
  const convert = (schema: Replica["schema"], kind?: EntryKind): Schema =>
    mapMembers(schema, ({ type, validate, format, required }, name) => ({
      merge: String(mergeKindOf(schema, name)),
      name: kind?.byStored.get(name)?.name,
      type,
      validate,
      format,
      required,
    }));
  const kinds = declaredKinds(replica).map(({ name, schema }) => [name, convert(schema, byName.get(name))]);
  return rulesOfAll({ attributes: convert(replica.schema), kinds: Object.fromEntries(kinds.reverse()) });
};
