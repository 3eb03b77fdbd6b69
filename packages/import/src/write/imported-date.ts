import { Problem } from "@concordat/json";
import { quoted } from "../cell/cell.js";
import { parseTimestamp } from "../cell/timestamp.js";
import type { ImportRequest } from "./import-request.js";

export interface DateOptions extends Pick<ImportRequest, "timeZone"> {
  readonly warn?: (topic: string, message: string) => void;
}

/**
 * Converts a timestamp for the date attribute `name`. Any other string is returned unchanged, for the schema to reject.
 *
 * @throws Problem `invalid_body` if the timestamp does not identify an instant
 */
export const importedDate = (name: string, text: string, { timeZone, warn }: DateOptions): string => {
  const timestamp = parseTimestamp(text, timeZone);
  if (timestamp === undefined) return text;
  const describe = (fact: string): string => `${name} is ${quoted(text)}, which ${fact}.`;
  if (timestamp.kind !== "instant") {
    const facts = {
      local: "has no time zone",
      skipped: `does not exist in the time zone ${timeZone}, because the clocks skip that time`,
      invalid: "is not a valid date",
    };
    throw new Problem("invalid_body", describe(facts[timestamp.kind]));
  }
  const { stored, isClamped, isTruncated, isRepeated } = timestamp;
  if (isClamped) warn?.("clamped", `${describe("is after the year 9999 in UTC")} Such times are stored as ${stored}.`);
  if (isTruncated)
    warn?.("truncated", `${describe("has digits below a millisecond")} These digits are dropped from all dates.`);
  if (isRepeated)
    warn?.(
      "repeated",
      `${describe(`occurs twice in ${timeZone}`)} A repeated time means the earlier instant, here ${stored}.`,
    );
  return stored;
};

/** Returns the remedy for a message from `importedDate`, or `undefined` for any other message. */
export const dateRemedy = (message: string): string | undefined => {
  if (message.endsWith("has no time zone."))
    return "Name the zone in which the times were recorded, as in --time-zone Europe/Zurich or --time-zone UTC.";
  if (message.endsWith("skip that time.")) return "Correct the time, add an offset such as +01, or check --time-zone.";
  return message.endsWith("is not a valid date.") ? "Correct the date, or empty the cell." : undefined;
};
