import { join } from "node:path";

/** The file that a node has once it has invited another node or joined one. */
export const membershipPath = (directory: string): string => join(directory, "membership.json");

/** Beside it, once the node knows of a site. */
export const sitesPath = (directory: string): string => join(directory, "sites.json");
