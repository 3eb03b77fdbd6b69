import { readFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";

// DuckDB has a package of its own, which only the slower suites install.
const requireDuckDb = createRequire(new URL("../../../../scripts/duckdb/package.json", import.meta.url));

/** Runs SQL in a new DuckDB database that has the views of an archive, and returns the rows of the last statement. */
export const queryArchive = async (archive: string, sql: string): Promise<Record<string, unknown>[]> => {
  const { DuckDBInstance } = requireDuckDb("@duckdb/node-api");
  const instance = await DuckDBInstance.create(":memory:", { autoinstall_known_extensions: "false" });
  const connection = await instance.connect();
  try {
    await connection.run(await readFile(join(archive, "views.sql"), "utf8"));
    return (await connection.runAndReadAll(sql)).getRowObjectsJS();
  } finally {
    connection.closeSync();
    instance.closeSync();
  }
};
