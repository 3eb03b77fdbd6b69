/** The optional key with which an operator acknowledges that replication is in development. */
export const acknowledgementKey = "i_acknowledge_that_replication_is_in_development";

/** The acknowledgement as a line of `server.toml`. It belongs above the first table. */
export const acknowledgementLine = `${acknowledgementKey} = true`;
