import { once } from "node:events";
import { appendFile, copyFile, mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { startPostgres } from "@concordat/storage-postgres/testing";
import { concordat, startServer } from "./make-commands.js";

/** The contents of `shown.json` in `postgres-node.br`. */
export interface StoredPostgresNode {
  /** The time of the last write. Tests set their clock to it. */
  readonly shownAt: string;
  /** The server's URL in the stored configuration. */
  readonly url: string;
  /** The output of `concordat export`. */
  readonly exported: string;
}

/**
 * Creates a node on PostgreSQL in `directory`, with a changed and a deleted entry. The node is killed, and its schema
 * `node` is dumped to `directory/dump.sql`.
 */
export const makePostgresNode = async (directory: string): Promise<void> => {
  const server = await startPostgres({ fsync: false });
  if (!server) throw new Error("This fixture needs PostgreSQL. Install it, and run this script again.");
  const run = (...args: string[]) => concordat(directory, args);
  const put = async (title: string): Promise<string> =>
    JSON.parse(await run("entry", "put", JSON.stringify({ title }), "--json")).uuid;
  try {
    await mkdir(directory, { recursive: true });
    await run("init", "--origin", "repl://localhost:8444");
    const storage = `\n[storage]\ntype = "postgres"\nurl = "${server.url}?schema=node"\nsql_entries = true\n`;
    await appendFile(join(directory, "server.toml"), storage);
    const daemon = await startServer(directory);
    await run("entry", "patch", await put("changed"), '{"title":"by the released version"}');
    await run("entry", "delete", await put("deleted"));
    const exported = await run("export");
    daemon.kill("SIGKILL");
    await once(daemon, "exit");

    await server.runProgram("pg_dump", "--file=dump.sql", server.url);
    await copyFile(join(server.directory, "dump.sql"), join(directory, "dump.sql"));
    const shown: StoredPostgresNode = { shownAt: new Date().toISOString(), url: server.url, exported };
    await writeFile(join(directory, "shown.json"), JSON.stringify(shown));
  } finally {
    await server.stop();
  }
};
