import { join } from "node:path";

/**
 * Returns the path of the membership file. The file exists once the node has invited another node or joined a cluster.
 */
export const membershipPath = (directory: string): string => join(directory, "membership.json");

/** Returns the path of the sites file. The file exists once the node has learned about at least one site. */
export const sitesPath = (directory: string): string => join(directory, "sites.json");

/**
 * Returns the path of the file with the cluster's API tokens and the sites' expected contact intervals. Only full nodes
 * have it.
 *
 * @internal
 */
export const clusterSettingsPath = (directory: string): string => join(directory, "cluster-settings.json");

/** Returns the path of the file that records when each site was last seen. Only full nodes have this file. */
export const sightingsPath = (directory: string): string => join(directory, "sightings.json");

/** Returns the path of the directory with one file for each invitation that this node has issued. */
export const invitationsPath = (directory: string): string => join(directory, "invitations");
