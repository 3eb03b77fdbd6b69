import { join } from "node:path";

/** Returns the path of the membership file, which exists once the node has invited or joined another node. */
export const membershipPath = (directory: string): string => join(directory, "membership.json");

/** Returns the path of the sites file, which exists once the node knows of a site. */
export const sitesPath = (directory: string): string => join(directory, "sites.json");

/**
 * Returns the path of the file with the cluster's API tokens and the sites' expected contact intervals. Only full nodes
 * have it.
 *
 * @internal
 */
export const clusterSettingsPath = (directory: string): string => join(directory, "cluster-settings.json");

/** Returns the path of the file that says when each site was last seen. Only full nodes have it. */
export const sightingsPath = (directory: string): string => join(directory, "sightings.json");

/** Returns the path of the directory with one file for each invitation that this node has issued. */
export const invitationsPath = (directory: string): string => join(directory, "invitations");
