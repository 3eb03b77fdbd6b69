export { printsOfColumn } from "./imports/cells.js";
export { derivedUuid } from "./imports/derived-uuid.js";
export { type ImportSummary, withNotes } from "./imports/import-notes.js";
export {
  type DifferentValue,
  type ImportedRows,
  type ImportRequest,
  type ImportRow,
  type RowOutcome,
  readImportRequest,
  type SimilarRow,
} from "./imports/import-request.js";
export { importRows } from "./imports/import-rows.js";
export { forgetImports, listImports } from "./imports/import-runs.js";
export { allPlaces, changesOf } from "./imports/places.js";
export { hashOf, textOf } from "./imports/print.js";
export { noteReleasedWrite } from "./imports/released-write.js";
export { RowSearch } from "./imports/row-search.js";
export { textsAmong } from "./imports/typed-row.js";
export { type UndoAnswer, undoImport } from "./imports/undo-import.js";
