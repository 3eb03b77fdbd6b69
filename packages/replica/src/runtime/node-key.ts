const NODE_KEY_FROM = "00000000-0000-0000-".length;

/**
 * Returns the last 8 bytes of a UUID. These bytes are the same in a node's server UUID and in all of its writer UUIDs,
 * so they identify the node that made a change.
 *
 * @internal
 */
export const nodeKeyOf = (server: string): string => server.slice(NODE_KEY_FROM);

/**
 * Returns the last group of a UUID. In every server UUID and writer UUID of a site, that group is the site's tag.
 *
 * @internal
 */
export const siteTagIn = (server: string): string => server.slice(server.lastIndexOf("-") + 1);
