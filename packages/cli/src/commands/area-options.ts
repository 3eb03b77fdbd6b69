/** Parses a comma-separated list of areas. Repeating the option appends to the list. */
export const parseAreaList = (text: string, before: readonly string[] = []): readonly string[] => [
  ...before,
  ...text.split(",").map((area) => area.trim()),
];

/** Turns the single word `none` into an empty list. */
export const areasOrNone = (areas: readonly string[] | undefined): readonly string[] | undefined =>
  areas?.join() === "none" ? [] : areas;

/** The help text for `--gives`, which `invite` and `members areas` share. */
export const GIVES_HELP =
  "The other areas that the site may move entries to, or none. A trailing * matches any ending, as in 'shop-*'. Moves are experimental.";
