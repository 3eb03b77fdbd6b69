import type { Overview } from "@concordat/cli";
import type { JsonObject, SchemaJson } from "@concordat/http-api/json";
import { formatCount } from "../quantity.js";
import { rulesOf } from "./columns.js";
import { ownValue } from "./value.js";

/** The areas (partition keys) that this node is aware of, in a cluster that has sites. */
export interface Areas {
  /** The attribute that holds an entry's area. */
  readonly attribute: string;
  /**
   * The names of the sites that store each area. The map is empty on a site, because a site has no information about
   * other sites.
   */
  readonly holders: ReadonlyMap<string, readonly string[]>;
  /** This node's permissions, if it is a site. */
  readonly own: SiteRights | undefined;
}

export interface SiteRights {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** The other areas that the site may move entries to. A trailing `*` matches any suffix. */
  readonly gives?: readonly string[] | undefined;
}

/** Returns the areas of the cluster, or `undefined` if the cluster has no sites. */
export const areasOf = ({ status, members }: Pick<Overview, "status" | "members">): Areas | undefined => {
  if (status.site) return { attribute: status.site.attribute, holders: new Map(), own: status.site };
  const nodes = [...status.partners, ...(members?.members ?? [])];
  const sites = new Map(nodes.flatMap(({ origin, site }) => (site && origin ? [[origin, site] as const] : [])));
  const [first] = sites.values();
  if (first === undefined) return undefined;
  const holders = new Map<string, string[]>();
  for (const [origin, { reads }] of sites)
    for (const area of reads) {
      const names = holders.get(area) ?? [];
      names.push(siteName(origin));
      holders.set(area, names);
    }
  return { attribute: first.attribute ?? "area", holders, own: undefined };
};

/** Returns a site's name, which is its origin without the URL scheme. */
export const siteName = (origin: string): string => origin.replace(/^\w+:\/\//, "");

export const areaIn = ({ attribute }: Areas, attributes: JsonObject): string | undefined => {
  const area = ownValue(attributes, attribute);
  return typeof area === "string" ? area : undefined;
};

/** Returns whether this node may change or delete an entry. Only a site is restricted. */
export const mayWrite = (areas: Areas | undefined, attributes: JsonObject): boolean =>
  areas?.own === undefined || areas.own.writes.some((area) => area === areaIn(areas, attributes));

/** Returns whether this node may create entries of the kind that has this schema. */
export const mayCreate = (areas: Areas | undefined, schema: SchemaJson): boolean => {
  if (areas?.own === undefined) return true;
  const initial = rulesOf(schema, areas.attribute)?.initial;
  return areas.own.writes.some((area) => area === (initial ?? area));
};

/** Returns the reference attribute that determines the area of a kind's entries, if the schema declares one. */
export const parentAttribute = ({ attributes }: SchemaJson): string | undefined =>
  Object.keys(attributes).find((name) => attributes[name]?.belongs);

/** Returns why an entry's attribute `name` cannot be edited, if that attribute holds a fixed area. */
export const fixedAreaLock = (schema: SchemaJson, attributes: JsonObject, name: string): string | undefined => {
  const area = ownValue(attributes, name);
  if (typeof area !== "string" || !rulesOf(schema, name)?.fixed) return undefined;
  return `The area “${area}” is fixed. To hand the entry over, create a new entry in the other area.`;
};

/** The areas that the user can choose for an entry. */
export interface AreaChoices {
  readonly known: readonly string[];
  /** Whether the entry may be left without an area. */
  readonly allowsNone: boolean;
  /** Whether the user may type the name of another area. */
  readonly allowsOthers: boolean;
}

export const areaChoices = ({ holders, own }: Areas, isNew: boolean): AreaChoices => {
  if (own === undefined) return { known: sorted(holders.keys()), allowsNone: true, allowsOthers: true };
  if (isNew) return { known: own.writes, allowsNone: false, allowsOthers: false };
  const { writes, gives = [] } = own;
  const named = gives.filter((area) => !area.endsWith("*"));
  const known = sorted([...writes, ...named]);
  return { known, allowsNone: gives.includes("*"), allowsOthers: named.length < gives.length };
};

const BY_NAME = new Intl.Collator(undefined, { numeric: true });

const sorted = (names: Iterable<string>): readonly string[] => [...new Set(names)].sort(BY_NAME.compare);

/**
 * Returns the area to propose for a new entry: the schema's initial area, or else the area that all `examples` of its
 * kind share. A site proposes only an area that it may write to.
 */
export const proposedArea = (
  areas: Areas,
  schema: SchemaJson,
  examples: readonly { readonly attributes: JsonObject }[],
): string | undefined => {
  const [shared, ...others] = new Set(examples.flatMap(({ attributes }) => areaIn(areas, attributes) ?? []));
  const usual = rulesOf(schema, areas.attribute)?.initial ?? (others.length === 0 ? shared : undefined);
  const writes = areas.own?.writes;
  if (writes === undefined) return usual;
  return writes.length === 1 ? writes[0] : writes.find((area) => area === usual);
};

/** A description of where the entries of an area are stored. */
export interface Reach {
  readonly text: string;
  /** Whether to show the description as a warning, because the user probably does not expect it. */
  readonly isWarning: boolean;
}

const SITES_NAMED = 5;

/** Describes which sites store the entries in `area`. On a site, describes the site's own permissions instead. */
export const reachOf = ({ holders, own }: Areas, area: string | undefined): Reach => {
  if (own) {
    if (own.writes.some((one) => one === area))
      return { text: "This site stores the area and can write to it.", isWarning: false };
    return own.reads.some((one) => one === area)
      ? { text: "This site has read-only access to the area. Make changes on a full node.", isWarning: false }
      : { text: "This site does not store the area, so the entry will disappear from this site.", isWarning: true };
  }
  if (area === undefined) return { text: "Entries without an area are not replicated to any site.", isWarning: true };
  const names = sorted(holders.get(area) ?? []);
  if (names.length === 0) return { text: `No site stores the area “${area}”.`, isWarning: true };
  const rest = names.length - SITES_NAMED;
  const listed = rest > 1 ? [...names.slice(0, SITES_NAMED), `${formatCount(rest)} more`] : names;
  const sites = names.length === 1 ? "the site" : `${formatCount(names.length)} sites:`;
  return { text: `Held by ${sites} ${new Intl.ListFormat("en-GB").format(listed)}.`, isWarning: false };
};
