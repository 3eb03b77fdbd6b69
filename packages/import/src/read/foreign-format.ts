import { CommandError } from "@concordat/system";
import { UnclearFile } from "./import-options.js";

/** A file format: its description, how its files start, and what the user should do with such a file. */
type Format = readonly [name: string, beginning: string | RegExp, remedy: string];

const formatOf = (formats: readonly Format[], head: string): Format | undefined =>
  formats.find(([, beginning]) => (typeof beginning === "string" ? head.startsWith(beginning) : beginning.test(head)));

/** Throws `UnclearFile` if the file starts like a known binary format. */
export const expectText = (head: Buffer): void =>
  refuse(formatOf(BINARY, head.toString("latin1", 0, 20)) ?? (isBson(head) ? BSON : undefined));

/** Throws `UnclearFile` if the text starts like an unsupported format that cannot be mistaken for CSV. */
export const expectNoOtherText = (head: string): void => refuse(formatOf(TEXTS, head));

/** Throws `UnclearFile` if the text looks like YAML. Call this only after ruling out CSV. */
export const expectNoYaml = (head: string): void => refuse(formatOf([LOOSE_YAML], head));

const refuse = (format: Format | undefined): void => {
  if (format) throw new UnclearFile(`this is ${format[0]}, which import does not take`, format[2]);
};

/** Throws a `CommandError` if the first bytes show that the file is not a backup or is damaged. */
export const expectBackup = (head: Buffer): void => {
  const start = head.toString("latin1");
  // Skip the four-byte length of the first record, which follows the magic line.
  if (start.startsWith(MAGIC) && !isText(head.subarray(MAGIC.length + 4))) return;
  const found = formatOf(NO_BACKUPS, start);
  if (found) throw new CommandError(found[0], { relayedCode: "backup_damaged", remedy: found[2] });
};

const MAGIC = "concordat-backup\n";
const ZIP = "PK\x03\x04";
const WRITE_JSON = 'write JSON in UTF-8, one entry a line: {"attributes": {"title": "hello"}}';
const WRITE_TABLE = "have its program write a table (CSV)";

const packed = (subject: string, command: string): readonly Format[] =>
  Object.entries({ zstd: "\x28\xb5\x2f\xfd", bzip2: "BZh", xz: "\xfd7zXZ", lz4: "\x04\x22\x4d\x18" }).map(
    ([tool, magic]) => [`${subject}packed by ${tool}`, magic, `run: ${tool} -dc FILE | concordat ${command} -`],
  );

const BINARY: readonly Format[] = [
  ["a backup of a node", MAGIC, "run: concordat restore FILE"],
  ["a zip archive or a spreadsheet", ZIP, "save the sheet as CSV, or take the file out of the archive"],
  ["a spreadsheet of an old kind", "\xd0\xcf\x11\xe0", "save it as CSV"],
  ...packed("", "import"),
  ["an SQLite database", "SQLite format 3", "run: sqlite3 -csv -header FILE 'SELECT * FROM …' | concordat import -"],
  ["Parquet", "PAR1", "write it as CSV"],
];
const BSON: Format = ["BSON", "", "run: bsondump FILE | concordat import --bare -"];

/** The unsupported text formats. The order matters, because a pattern may also match later formats. */
const TEXTS: readonly Format[] = [
  ["a code block of Markdown", /^\s*(?:```|~~~)/, "take out the lines that have ``` or ~~~"],
  ["a phone book (vCard)", /^\s*BEGIN:VCARD/i, WRITE_TABLE],
  ["a calendar (iCalendar)", /^\s*BEGIN:VCALENDAR/i, WRITE_TABLE],
  ["YAML", /^\s*(?:---|%YAML|- )/, WRITE_JSON],
  [
    "a dump of an SQL database",
    /^\s*(?:--[ \r\n]|\/\*|(?:BEGIN|CREATE|DROP|INSERT|PRAGMA|SET|USE)\b[^\n]*;\s*(?:\n|$))/i,
    "have the database write a table, as psql --csv -c 'SELECT …' does",
  ],
  ["XML or HTML", /^\s*</, WRITE_JSON],
];
const LOOSE_YAML: Format = ["YAML", /^\s*(?:#[^\n]*\n\s*)*(?:---|%YAML|- |[\w"' -]+:(?:\s|$))/, WRITE_JSON];

const NO_BACKUPS: readonly Format[] = [
  ["this file is empty", /^$/, "take another backup: this one was never written"],
  [
    "this backup was copied as text, which changed its bytes",
    /^(?:\xef\xbb\xbf|\xff\xfe)?c\0?o\0?n\0?c\0?o\0?r\0?d\0?a\0?t\0?-\0?b/,
    "copy it again, as binary, and let the command write the file itself: `concordat backup FILE`, not `backup - > FILE` in PowerShell",
  ],
  ...packed("this backup is ", "restore"),
  ["this is a zip archive", ZIP, "run: unzip -p FILE | concordat restore -"],
  ["this is an archive of tar", /^.{257}ustar/s, "run: tar -xOf FILE | concordat restore -"],
  ["this backup is in base64", "Y29uY29yZGF0LWJhY2t1c", "run: base64 -d FILE | concordat restore -"],
  ["this is an export, not a backup", /^\{"(?:uuid|attributes)"/, "run: concordat import FILE"],
  [
    "this is the file of a database, not a backup",
    /^.{16}\xde\xc0\xef\xbe/s,
    "copy it back into the db_path that it comes from, with CURRENT and all else that was there; restore takes what `concordat backup` writes",
  ],
];

/**
 * Detects BSON. A document starts with its length, followed by the type and the zero-terminated name of its first
 * field.
 */
const isBson = (head: Buffer): boolean => {
  if (head.length < 7) return false;
  const type = head[4] as number;
  return head.readInt32LE(0) >= 5 && head[3] === 0 && type >= 1 && type <= 0x13 && head.indexOf(0, 5) > 5;
};

/**
 * Detects a backup that was re-encoded as text. Such a copy is entirely valid UTF-8, whereas the checksums in a real
 * backup are not.
 */
const isText = (content: Uint8Array): boolean => {
  if (content.every((byte) => byte < 0x80)) return false;
  try {
    new TextDecoder("utf-8", { fatal: true }).decode(content, { stream: true });
    return true;
  } catch {
    return false;
  }
};
