// Exports the value conversion functions, without the parts of this package that need Node.js. This entry point is
// internal.

/** @internal */
export { isJsonObject, type Json, type JsonObject } from "./value/json.js";
/** @internal */
export { InvalidValue, mapMembers, valueFromJson, valueToJson } from "./value/value-json.js";
