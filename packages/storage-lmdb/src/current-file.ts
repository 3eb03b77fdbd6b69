import { isDatabaseName } from "@concordat/storage";

/**
 * The directory formats, oldest first, as they appear after the database name in CURRENT. Each Concordat version
 * rejects a directory whose format it does not recognize. Add a format for every change to the log or the files that
 * older versions would misread.
 */
const FORMATS = [
  "",
  "with journals, which older versions do not read",
  "with two journals, which older versions do not read",
];

export type Current =
  | {
      readonly kind: "database";
      readonly name: string;
      /** Whether the directory has an older format, which this version upgrades. */
      readonly isOlder: boolean;
    }
  | { readonly kind: "newer"; readonly name: string; readonly format: string }
  | { readonly kind: "damaged"; readonly text: string };

/**
 * Parses the CURRENT file. A bare name may lack the final newline, but an unknown format line without a newline is
 * treated as truncated.
 */
export const parseCurrent = (text: string): Current => {
  const [name = "", ...rest] = text.trimEnd().split(/\r?\n/);
  if (!isDatabaseName(name)) return { kind: "damaged", text: text.trimEnd() };
  const format = rest.join("\n");
  const known = FORMATS.indexOf(format);
  if (known < 0) return text.endsWith("\n") ? { kind: "newer", name, format } : { kind: "damaged", text };
  return { kind: "database", name, isOlder: known < FORMATS.length - 1 };
};

/** Returns the content of CURRENT in the newest format. */
export const formatCurrent = (name: string): string => `${name}\n${FORMATS.at(-1)}\n`;
