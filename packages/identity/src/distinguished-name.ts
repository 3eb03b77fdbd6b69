import { Buffer } from "node:buffer";
import { type DerElement, elementsOf, hex, objectIdentifierOf, TAG } from "./der.js";

const shortNames: ReadonlyMap<string, string> = new Map([
  ["2.5.4.3", "CN"],
  ["2.5.4.5", "serialNumber"],
  ["2.5.4.6", "C"],
  ["2.5.4.7", "L"],
  ["2.5.4.8", "ST"],
  ["2.5.4.10", "O"],
  ["2.5.4.11", "OU"],
  ["0.9.2342.19200300.100.1.25", "DC"],
]);

/**
 * Formats a distinguished name according to RFC 4514, with its components in reverse order and control characters
 * escaped.
 */
export const formatDistinguishedName = (name: DerElement | undefined): string =>
  elementsOf(name, TAG.sequence)
    .flatMap((parts) => elementsOf(parts, TAG.set))
    .map(formatPart)
    .reverse()
    .join(",");

const formatPart = (part: DerElement): string => {
  const [type, value] = elementsOf(part, TAG.sequence);
  if (value === undefined) throw new Error("A component of the distinguished name has no value.");
  // The name is untrusted, so a value may be something other than a string.
  const text = decodeText(value);
  const objectIdentifier = objectIdentifierOf(type);
  const formatted = text === undefined ? `#${hex(value.bytes)}` : escapeValue(text);
  return `${shortNames.get(objectIdentifier) ?? objectIdentifier}=${formatted}`;
};

const UTF8_STRING = 0x0c;
const BMP_STRING = 0x1e;
/** The tags of NumericString, PrintableString, TeletexString, IA5String and VisibleString. */
const STRINGS_OF_BYTES: ReadonlySet<number> = new Set([0x12, 0x13, 0x14, 0x16, 0x1a]);

const decodeText = ({ tag, content }: DerElement): string | undefined => {
  if (tag === UTF8_STRING) return new TextDecoder("utf-8", { ignoreBOM: true }).decode(content);
  if (STRINGS_OF_BYTES.has(tag)) return Buffer.from(content).toString("latin1");
  if (tag === BMP_STRING && content.length % 2 === 0) return Buffer.from(content).swap16().toString("utf16le");
  return undefined;
};

const escapeValue = (value: string): string =>
  value
    .replace(/[\\,+"<>;=]|^[ #]| $/g, "\\$&")
    .replace(/[\p{C}\p{Zl}\p{Zp}]/gu, (character) => hex(new TextEncoder().encode(character)).replace(/../g, "\\$&"));
