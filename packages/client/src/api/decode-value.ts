import { isJsonObject, type Json, mapMembers } from "@concordat/json/portable";
import { bytesOfBase64, type Value } from "@concordat/replica/portable";

/**
 * Reverses `valueToJson`. The client reads only values that it or its server has encoded, so it omits the validation and
 * the error messages of `valueFromJson`.
 */
export const decodeValue = (json: Json): Value => {
  if (Array.isArray(json)) return json.map(decodeValue);
  if (!isJsonObject(json)) return json as Value;
  const { $bytes, $double, $integer, $object = json } = Object.keys(json).length === 1 ? json : {};
  if (typeof $bytes === "string") return bytesOfBase64($bytes);
  if (typeof $integer === "string") return BigInt($integer);
  if (typeof $double === "string") return Number($double);
  return isJsonObject($object) ? mapMembers($object, decodeValue) : ($object as Value);
};
