import { join } from "node:path";

/** Returns the path of the membership file, which exists once the node has invited or joined another node. */
export const membershipPath = (directory: string): string => join(directory, "membership.json");

/** Returns the path of the sites file, which exists once the node knows of a site. */
export const sitesPath = (directory: string): string => join(directory, "sites.json");
