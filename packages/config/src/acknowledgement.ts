/**
 * The acknowledgement that Kanidm's deployment guide asks for. Concordat accepts the key, but does not need it.
 *
 * @internal
 */
export const acknowledgementKey = "i_acknowledge_that_replication_is_in_development";

/**
 * The acknowledgement as a line of `server.toml`. It belongs above the first table.
 *
 * @internal
 */
export const acknowledgementLine = `${acknowledgementKey} = true`;
