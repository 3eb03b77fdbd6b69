import { closeSync, openSync, writeSync } from "node:fs";
import { sampleAttributes, sampleUuid } from "../sample/sample-entries.js";

/**
 * The number of lines per write. The file is written in batches, because a million entries would exceed the maximum
 * string length.
 */
const LINES_TOGETHER = 10_000;

/** Writes the sample entries with indexes from `first` to `entries - 1` as NDJSON for `concordat import`. */
export const writeSampleFile = (file: string, entries: number, first = 0): string => {
  const descriptor = openSync(file, "w");
  for (let from = first; from < entries; from += LINES_TOGETHER) {
    const count = Math.min(LINES_TOGETHER, entries - from);
    const lines = Array.from({ length: count }, (_, at) =>
      JSON.stringify({ uuid: sampleUuid(from + at), attributes: sampleAttributes(from + at) }),
    );
    writeSync(descriptor, `${lines.join("\n")}\n`);
  }
  closeSync(descriptor);
  return file;
};
