export {
  attributesFromJson,
  attributesToJson,
  changesFromJson,
  ENTRY_MEMBERS,
  type EntryJson,
  entryToJson,
  hasOnlyPlainValues,
  type UnreadJson,
  unreadMember,
} from "./entry/entry-json.js";
export { entryPageShape, entryShape, unreadShape } from "./entry/entry-shape.js";
export {
  PROBLEMS,
  Problem,
  type ProblemCode,
  type ProblemOptions,
  problemResponse,
  problemType,
} from "./problem/problem.js";
export { problemOfError } from "./problem/problem-of-error.js";
export { isoMicros } from "./value/iso-micros.js";
export { isJsonObject, type Json, type JsonObject } from "./value/json.js";
export { type JsonDocument, jsonDocuments } from "./value/json-documents.js";
export { JsonError } from "./value/json-error.js";
export { pointerTo } from "./value/json-pointer.js";
export { parseJson, parseTypedJson } from "./value/parse-json.js";
export {
  attributesOf,
  attributesShape,
  listOf,
  schemaReference,
  shape,
  textOf,
  timeShape,
  uuidShape,
  valueShape,
} from "./value/shape.js";
export { InvalidValue, isTagged, mapMembers, valueFromJson, valueToJson } from "./value/value-json.js";
