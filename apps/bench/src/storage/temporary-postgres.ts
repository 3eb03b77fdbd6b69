import { type PostgresServer, type PostgresServerOptions, startPostgres } from "@concordat/storage-postgres/testing";

/** Starts a temporary PostgreSQL server for the duration of `use`. */
export const withPostgres = async <T>(
  options: PostgresServerOptions,
  use: (server: PostgresServer) => Promise<T>,
): Promise<T> => {
  const server = await startPostgres(options);
  if (!server) throw new Error("PostgreSQL is not installed. Install it with: apt-get install postgresql");
  return use(server).finally(() => server.stop());
};
