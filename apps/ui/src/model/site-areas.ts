import type { MemberJson } from "@concordat/daemon";

/** The areas that a site holds, and those that it may change. */
export type SiteAreas = NonNullable<MemberJson["site"]>;

/** A site's areas as the user types them, each as a comma-separated list. */
export interface AreaTexts {
  readonly reads: string;
  readonly writes: string;
  /** An empty string allows every area, and `none` allows no area. */
  readonly gives: string;
}

/** The lists of a site that a request sets. A list that is absent keeps its value. */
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

export const areaTextsOf = ({ reads, writes, gives }: SiteAreas): AreaTexts => ({
  reads: formatAreas(reads),
  writes: formatAreas(writes),
  gives: gives === undefined || gives.join() === "*" ? "" : formatAreas(gives) || "none",
});

/** Returns the lists of a new site. */
export const areasIn = ({ reads, writes, gives }: AreaTexts): AreaChange => ({
  reads: parseAreas(reads),
  writes: listIn(writes),
  ...(gives.trim() !== "" && { gives: listIn(gives) }),
});

/** Returns only the lists that the user has changed, so that a concurrent change to another list is kept. */
export const areaChange = (before: SiteAreas, texts: AreaTexts): AreaChange => {
  const [was, now] = [areaTextsOf(before), texts].map((one) => ({ gives: ["*"], ...areasIn(one) }));
  const changed = LISTS.filter((list) => JSON.stringify(was?.[list]) !== JSON.stringify(now?.[list]));
  return Object.fromEntries(changed.map((list) => [list, now?.[list]]));
};

/** Returns the command-line options for the lists, or `undefined` if the command line cannot express an area. */
export const areaOptions = (change: AreaChange): readonly string[] | undefined => {
  if (LISTS.some((list) => change[list]?.some((area) => /,|^\s|\s$|^none$/.test(area)))) return undefined;
  return LISTS.flatMap((list) => (change[list] ? [`--${list}`, change[list].join() || "none"] : []));
};

/** Returns the areas that several sites hold, most common first. A new site probably needs them too. */
export const sharedAreas = (sites: readonly SiteAreas[]): readonly string[] => {
  const counts = new Map<string, number>();
  for (const area of sites.flatMap(({ reads }) => reads)) counts.set(area, (counts.get(area) ?? 0) + 1);
  return [...counts]
    .filter(([, count]) => count > 1)
    .sort(([, one], [, other]) => other - one)
    .map(([area]) => area);
};
