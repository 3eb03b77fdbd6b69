import { wholeText } from "./foreign-text.js";
import type { Fault } from "./issue-log.js";
import { lostLetter } from "./plain-text.js";
import type { Repair } from "./repair.js";
import { shownEncoding, strictText } from "./strict-text.js";

/** The decoded text of a file, with an error if its encoding could not be determined. */
export interface ConfigText {
  readonly text: string;
  readonly fault?: Fault;
}

/**
 * Decodes a configuration file as UTF-8, or as UTF-16 if it has a byte order mark.
 *
 * Bytes in another encoding are ignored in comments. Anywhere else they are an error, because a misread path would
 * point to a different directory.
 */
export const decodeConfigText = (bytes: Uint8Array, repair: Repair): ConfigText => {
  try {
    return { text: withNewlines(strictText(bytes)) };
  } catch {
    // The checks below give more specific errors, and tolerate invalid bytes in comments.
  }
  const damage = damageOf(bytes, repair);
  if (damage !== undefined) return { text: "", fault: wholeText(...damage) };
  const text = withNewlines(new TextDecoder(shownEncoding(bytes)).decode(bytes));
  const at = lostLetter(text);
  if (at === undefined) return { text };
  const help = `the file is probably in WINDOWS-1252; if so, ${converted("WINDOWS-1252", repair)}`;
  const message = "this character is not valid UTF-8, which TOML requires";
  return { text, fault: { span: { start: at, end: at + 1 }, code: "toml_syntax", message, remedy: { help } } };
};

/** Converts other line endings to line feeds if the text has no line feed at all. Offsets do not change. */
const withNewlines = (text: string): string =>
  text.includes("\n") ? text : text.replace(/[\r\u0085\u2028\u2029]/g, "\n");

const converted = (encoding: string, repair: Repair): string =>
  repair("save it as UTF-8", (file) => `iconv -f ${encoding} -t UTF-8 ${file} > utf8.toml`);

/** Detects a file that is compressed, corrupt or in an unsupported encoding, and returns a message and a remedy. */
const damageOf = (bytes: Uint8Array, repair: Repair): readonly [message: string, help: string] | undefined => {
  const [first, second, third, fourth] = bytes;
  if (first === 0x1f && second === 0x8b)
    return ["this file is compressed with gzip", repair("decompress it", (file) => `gzip -dc ${file} > plain.toml`)];
  if (first === 0xff && second === 0xfe && third === 0 && fourth === 0)
    return ["this file is encoded in UTF-32, but TOML requires UTF-8", converted("UTF-32", repair)];
  const end = bytes.findLastIndex((byte) => byte !== 0) + 1;
  const left = "NUL bytes, possibly because of a crash or a full disk";
  if (end === 0 && bytes.length > 0)
    return [`this file contains only ${left}`, "restore the file from a backup, or create a new one"];
  const isText = !bytes.subarray(0, end).includes(0);
  // A single zero byte may be half of a UTF-16 character.
  if (isText && bytes.length - end > 1)
    return [
      `this file ends with ${bytes.length - end} ${left}`,
      repair(
        "check that no settings are missing, then remove the NUL bytes",
        (file) => `tr -d '\\000' < ${file} > fixed.toml`,
      ),
    ];
  if (shownEncoding(bytes) !== "utf-8" || !bytes.includes(0)) return undefined;
  const encoding = first === 0 ? "UTF-16BE" : "UTF-16LE";
  return [`this file appears to be encoded in ${encoding}, but TOML requires UTF-8`, converted(encoding, repair)];
};
