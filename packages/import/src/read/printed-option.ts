import { shellWord } from "@concordat/system";

/** Formats an option that a message advises. Its value often comes from the file, so a shell must not interpret it. */
export const option = (flag: string, value: string): string => `${flag} ${shellWord(value)}`;

export const keyOptions = (columns: readonly string[]): string =>
  columns.map((name) => option("--key", name)).join(" ");
