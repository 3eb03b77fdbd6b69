import { execFileSync } from "node:child_process";
import { appendFile, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { concordat, startServer, stopServer } from "./make-commands.js";

/** The contents of `archive.json`. */
export interface StoredArchive {
  readonly shownAt: string;
  readonly port: number;
  /** The output of `concordat export`. */
  readonly exported: string;
}

const PORT = 9456;

const RULE = `
[retention.order]
by = "placedAt"
keep = "400d"
filter = 'status eq "paid"'
archive = "archive"
`;

const ORDERS = [
  { placedAt: "2020-01-15T12:00:00.000Z", status: "paid", cents: 100 },
  { placedAt: "2020-02-15T12:00:00.000Z", status: "paid", cents: 200 },
  { placedAt: "2020-02-16T12:00:00.000Z", status: "open", cents: 400 },
];

/**
 * Creates a node in `directory` that has archived two paid orders, and still holds an open order. `node.age` is an
 * encrypted backup of the node, and `backup.key` decrypts it.
 */
export const makeArchive = async (directory: string): Promise<StoredArchive> => {
  const run = (...args: string[]): Promise<string> => concordat(directory, args);
  await mkdir(join(directory, "archive"), { recursive: true });
  await run("init", "--origin", `repl://localhost:${PORT}`);
  const server = await startServer(directory);
  await run("schema", "set", "order.placedAt", "type=date", "ordered");
  await run("schema", "set", "order.status", "type=string");
  await run("schema", "set", "order.cents", "type=integer");
  for (const order of ORDERS) await run("entry", "put", JSON.stringify({ kind: "order", ...order }));
  await appendFile(join(directory, "server.toml"), RULE);
  await run("reload");
  await run("retention", "run", "--include-recent", "--yes");

  execFileSync("age-keygen", ["-o", "backup.key"], { cwd: directory });
  const recipient = execFileSync("age-keygen", ["-y", "backup.key"], { cwd: directory, encoding: "utf8" }).trim();
  await run("backup", "node.age", "--recipient", recipient);
  const exported = await run("export");
  await stopServer(server);
  return { shownAt: new Date().toISOString(), port: PORT, exported };
};
