import type { MemberJson } from "@concordat/daemon";

/** The areas that a site replicates, and the areas that it may write to. */
export type SiteAreas = NonNullable<MemberJson["site"]>;

/** A site's areas as the user types them, each as a comma-separated list. */
export interface AreaTexts {
  readonly reads: string;
  readonly writes: string;
  /** The other areas to which the site may move entries. An empty string means none, and `*` means all areas. */
  readonly gives: string;
}

/** The area lists that a request sets for a site. An omitted list is left unchanged. */
export type AreaChange = Partial<Readonly<Record<keyof AreaTexts, readonly string[]>>>;

const LISTS = ["reads", "writes", "gives"] as const;

/** Parses a comma-separated list. An area that contains a comma is written in double quotes, as in CSV. */
export const parseAreas = (text: string): readonly string[] => {
  const found = [...text.matchAll(/\s*"((?:[^"]|"")*)"\s*(?=,|$)|[^,]+/g)];
  const areas = found.map(([plain, quoted]) => quoted?.replaceAll('""', '"') ?? plain.trim());
  return [...new Set(areas.filter((area) => area !== ""))];
};

const formatAreas = (areas: readonly string[]): string =>
  areas.map((area) => (/[,"]|^\s|\s$|^none$/.test(area) ? `"${area.replaceAll('"', '""')}"` : area)).join(", ");

const listIn = (text: string): readonly string[] => (text.trim() === "none" ? [] : parseAreas(text));

export const areaTextsOf = ({ reads, writes, gives = [] }: SiteAreas): AreaTexts => ({
  reads: formatAreas(reads),
  writes: formatAreas(writes),
  gives: formatAreas(gives),
});

/** Parses the form's text fields into the area lists for a new site. */
export const areasIn = ({ reads, writes, gives }: AreaTexts): Required<AreaChange> => ({
  reads: parseAreas(reads),
  writes: listIn(writes),
  gives: listIn(gives),
});

/**
 * Returns the area lists that the user has changed. Only the user's additions and removals are applied to the current
 * lists (`now`), so that other users' changes since `before` are kept.
 */
export const areaChange = (before: SiteAreas, texts: AreaTexts, now = before): AreaChange => {
  const [was, current, typed] = [areasIn(areaTextsOf(before)), areasIn(areaTextsOf(now)), areasIn(texts)];
  const changed = LISTS.filter((list) => JSON.stringify(was[list]) !== JSON.stringify(typed[list]));
  const merged = changed.map((list) => {
    const kept = typed[list].filter((area) => current[list].includes(area) || !was[list].includes(area));
    const added = current[list].filter((area) => !was[list].includes(area));
    return [list, [...new Set([...kept, ...added])]];
  });
  return Object.fromEntries(merged);
};

/** Adds an area to the comma-separated list in a text field. */
export const withArea = (text: string, area: string): string => formatAreas([...listIn(text), area]);

/**
 * Returns the command-line options for the lists, or `undefined` if an area name cannot be written on the command line.
 */
export const areaOptions = (change: AreaChange): readonly string[] | undefined => {
  if (LISTS.some((list) => change[list]?.some((area) => /,|^\s|\s$|^none$/.test(area)))) return undefined;
  return LISTS.flatMap((list) => (change[list] ? [`--${list}`, change[list].join() || "none"] : []));
};

/**
 * Returns the known areas. Areas that several sites share come first, and areas that belong to a single site come last.
 */
export const knownAreas = (sites: readonly SiteAreas[], others: readonly string[]): readonly string[] => {
  const ranks = new Map(others.map((area) => [area, 1]));
  for (const area of sites.flatMap(({ reads }) => reads)) ranks.set(area, 0);
  for (const { reads, writes } of sites)
    for (const area of reads) ranks.set(area, (ranks.get(area) ?? 0) + (writes.includes(area) ? 0 : 1));
  return [...ranks].sort(([, one], [, other]) => other - one).map(([area]) => area);
};
