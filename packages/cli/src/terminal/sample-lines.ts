import { formatEntries } from "@concordat/system";

/** Lists the UUIDs of a sample of entries, followed by the number of remaining entries. */
export const sampleLines = (entries: number, sample: readonly string[]): string[] => [
  ...sample.map((uuid) => `  ${uuid}`),
  ...(entries > sample.length ? [`  and ${formatEntries(entries - sample.length)} more`] : []),
];
