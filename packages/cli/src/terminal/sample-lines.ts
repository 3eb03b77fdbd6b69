import { formatEntries } from "@concordat/system";

/** The uuids of some entries, and how many others there are. */
export const sampleLines = (entries: number, sample: readonly string[]): string[] => [
  ...sample.map((uuid) => `  ${uuid}`),
  ...(entries > sample.length ? [`  and ${formatEntries(entries - sample.length)} more`] : []),
];
