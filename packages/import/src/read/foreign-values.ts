import { isJsonObject, isTagged, type Json, type JsonObject, mapMembers, parseTypedJson } from "@concordat/json";
import { UnclearFile } from "./import-options.js";

/**
 * Removes null properties, which other systems use for missing values. A null in an array is kept, because removing it
 * would shift the later elements.
 *
 * @internal
 */
export const presentMembers = (object: JsonObject): JsonObject =>
  mapMembers(Object.fromEntries(Object.entries(object).filter(([, member]) => member !== null)), present);

const present = (json: Json): Json => {
  if (Array.isArray(json)) return (json as readonly Json[]).map(present);
  if (!isJsonObject(json)) return json;
  if (isTagged(json)) return isJsonObject(json.$object) ? { $object: presentMembers(json.$object) } : json;
  const members = presentMembers(json);
  // The remaining properties may look like a tagged value, so wrap them in `$object`.
  return isTagged(members) ? { $object: members } : members;
};

/** Writes the nulls inside a JSON document in the tagged form, so that they are stored. */
export const withNulls = (json: Json): Json => {
  if (json === null) return { $object: null };
  if (Array.isArray(json)) return (json as readonly Json[]).map(withNulls);
  if (!isJsonObject(json)) return json;
  if (!isTagged(json)) return mapMembers(json, withNulls);
  return isJsonObject(json.$object) ? { $object: mapMembers(json.$object, withNulls) } : json;
};

/** Converts the typed wrapper objects of MongoDB Extended JSON and DynamoDB to plain values. */
export const plainValues = (object: JsonObject): JsonObject => {
  // A DynamoDB export to S3 wraps each entry in `Item`.
  const { Item } = object;
  if (isJsonObject(Item) && Object.keys(object).length === 1 && isDynamo(Item)) return plainValues(Item);
  return mapMembers(object, isDynamo(object) ? dynamoOrNull : mongoValue);
};

const isDynamo = (object: JsonObject): boolean =>
  Object.values(object).every((value) => dynamoValue(value) !== undefined);

const mongoValue = (json: Json): Json => {
  if (Array.isArray(json)) return (json as readonly Json[]).map(mongoValue);
  if (!isJsonObject(json)) return json;
  const names = Object.keys(json);
  const [type = ""] = names;
  const isTyped = Object.hasOwn(MONGO_TYPES, type) && names.every((name) => name.startsWith("$"));
  const value = isTyped ? MONGO_TYPES[type]?.(json[type] ?? null, json) : undefined;
  return value === undefined ? mapMembers(json, mongoValue) : value;
};

const textIn = (json: Json): Json | undefined => (typeof json === "string" ? json : undefined);
const number = (json: Json): Json | undefined => (typeof json === "string" ? numberIn(json) : undefined);
const unread = (type: string, remedy = "Remove the value."): never => {
  throw new UnclearFile(`has a MongoDB ${type}, which cannot be imported`, remedy);
};

/**
 * Converters for all types in both versions of Extended JSON. See
 * mongodb.com/docs/manual/reference/mongodb-extended-json.
 */
const MONGO_TYPES: Readonly<Record<string, (value: Json, object: JsonObject) => Json | undefined>> = {
  $numberInt: number,
  $numberLong: number,
  $numberDouble: number,
  $numberDecimal: number,
  $oid: textIn,
  $symbol: textIn,
  $uuid: textIn,
  $code: (code, { $scope }) => ($scope === undefined ? textIn(code) : undefined),
  $date: (date) => {
    const time = mongoValue(date);
    const isTime = typeof time === "number" && Math.abs(time) <= 8.64e15;
    return isTime ? new Date(time).toISOString() : time;
  },
  $timestamp: (time) => time,
  $regularExpression: (json) => (isJsonObject(json) ? `/${json.pattern}/${json.options}` : undefined),
  $regex: (pattern, { $options = "" }) => `/${pattern}/${$options}`,
  $binary: (json, { $type = null }) => {
    const { base64, subType } = isJsonObject(json) ? json : { base64: json, subType: $type };
    if (typeof base64 !== "string") return undefined;
    const type = Number.parseInt(String(subType), 16);
    if (type === 3)
      unread(
        "$binary with subType 03",
        "This is a legacy UUID whose byte order depends on the driver. Convert it to a string first.",
      );
    const digits = Buffer.from(base64, "base64").toString("hex");
    return type === 4 ? digits.replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-") : { $bytes: base64 };
  },
  $undefined: () => null,
  $minKey: () => unread("$minKey"),
  $maxKey: () => unread("$maxKey"),
};

/** Parses a numeric string. Values that JSON cannot represent, such as NaN, are kept as strings. */
const numberIn = (text: string): Json =>
  /^-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?$/.test(text) ? parseTypedJson(text) : text;

const dynamoValue = (json: Json): Json | undefined => {
  const [[type, value = null] = [], other] = isJsonObject(json) ? Object.entries(json) : [];
  if (other) return undefined;
  const list = Array.isArray(value) ? (value as readonly Json[]) : undefined;
  if (type === "S" && typeof value === "string") return value;
  if (type === "N" && typeof value === "string") return numberIn(value);
  if (type === "BOOL" && typeof value === "boolean") return value;
  if (type === "B" && typeof value === "string") return { $bytes: value };
  if (type === "NULL") return null;
  if (type === "SS" && list) return list;
  if (type === "NS" && list) return list.map((one) => numberIn(String(one)));
  if (type === "BS" && list) return list.map((one) => ({ $bytes: one }));
  if (type === "L" && list) return list.map(dynamoOrNull);
  return type === "M" && isJsonObject(value) ? mapMembers(value, dynamoOrNull) : undefined;
};

const dynamoOrNull = (json: Json): Json => dynamoValue(json) ?? null;
