import { isUtf8 } from "node:buffer";
import type { Json } from "@concordat/json";

const DN_NAMES = ["dn", "entryDN", "distinguishedName"].map((name) => name.toLowerCase());

/** Returns whether a column or an attribute holds an entry's own distinguished name, in any directory server. */
export const isDnName = (name: string): boolean => DN_NAMES.includes(name.toLowerCase());

/**
 * Returns the same string for all spellings of a distinguished name (RFC 4514) that LDAP considers equal. Any other
 * value is returned unchanged, because a CSV column named `dn` may have nothing to do with LDAP.
 */
export const normalizeDn = (json: Json): Json => {
  if (typeof json !== "string") return json;
  const names: string[][] = [[]];
  let end = 0;
  for (const [whole, type = "", quoted, plain = "", separator] of json.matchAll(ASSERTION)) {
    const value = unescaped(quoted ?? plain);
    if (value === undefined) return json;
    names.at(-1)?.push(normalizeAssertion(type, value));
    if (separator === "," || separator === ";") names.push([]);
    end += whole.length;
  }
  if (end < json.length || names.at(-1)?.length === 0) return json;
  return names.map((assertions) => assertions.sort().join("+")).join(",");
};

/** Matches `type=value` and the separator after it. Older servers also write quoted values and semicolons. */
const ASSERTION = / *([a-z][a-z\d-]*|\d+(?:\.\d+)+) *=(?: *"((?:[^"\\]|\\.)*)" *|((?:[^,;+\\]|\\.)*))([,;+]|$)/gisy;

/** The other names of the attribute types that every directory server knows. */
const TYPE_ALIASES: ReadonlyMap<string, string> = new Map(
  Object.entries({
    cn: ["commonname", "2.5.4.3"],
    c: ["countryname", "2.5.4.6"],
    l: ["localityname", "2.5.4.7"],
    st: ["stateorprovincename", "2.5.4.8"],
    street: ["streetaddress", "2.5.4.9"],
    o: ["organizationname", "2.5.4.10"],
    ou: ["organizationalunitname", "2.5.4.11"],
    uid: ["userid", "0.9.2342.19200300.100.1.1"],
    dc: ["domaincomponent", "0.9.2342.19200300.100.1.25"],
  }).flatMap(([type, aliases]) => aliases.map((alias) => [alias, type] as const)),
);

/** A file does not include its server's schema. These are the common naming attributes whose case matters. */
const CASE_EXACT_TYPES = ["automountKey", "automountMapName", "krbPrincipalName"].map((type) => type.toLowerCase());

const normalizeAssertion = (givenType: string, value: string): string => {
  const type = TYPE_ALIASES.get(givenType.toLowerCase()) ?? givenType.toLowerCase();
  const spaced = value.normalize("NFKC").replace(/ +/g, " ").trim();
  const folded = CASE_EXACT_TYPES.includes(type) ? spaced : spaced.toLowerCase();
  return `${type}=${folded.replace(/[,;+"\\]/g, "\\$&")}`;
};

/** Resolves escapes such as `\,` and `\C3\BC`. Returns `undefined` if the escaped bytes are not UTF-8. */
const unescaped = (value: string): string | undefined => {
  let isValid = true;
  const text = value.replace(/((?:\\[\da-f]{2})+)|\\(.)/gis, (_, hex: string | undefined, character: string) => {
    if (hex === undefined) return character;
    const bytes = Buffer.from(hex.replaceAll("\\", ""), "hex");
    isValid &&= isUtf8(bytes);
    return bytes.toString();
  });
  return isValid ? text : undefined;
};
