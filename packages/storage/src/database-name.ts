import { StorageError } from "./storage-error.js";

const DATABASE_NAME = /^[a-z0-9-]{1,64}$/;

/** Returns whether `name` is a valid database name, which matches `[a-z0-9-]{1,64}`. */
export const isDatabaseName = (name: string): boolean => DATABASE_NAME.test(name);

/** Throws `database_name` for an invalid name. */
export const assertDatabaseName = (name: string): void => {
  if (!isDatabaseName(name))
    throw new StorageError(
      "database_name",
      `Invalid database name ${JSON.stringify(name)}. Use 1 to 64 lower-case letters, digits and hyphens.`,
    );
};
