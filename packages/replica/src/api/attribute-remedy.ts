import { misspelt } from "@concordat/storage/internal";

/** Returns a sentence that suggests the likely attribute for an unknown `name`, or else lists all known attributes. */
export const remedyFor = (name: string, known: readonly string[]): string => {
  const meant = misspelt(name, known);
  return meant === undefined ? `The attributes are: ${known.join(", ")}.` : `Did you mean ${JSON.stringify(meant)}?`;
};
