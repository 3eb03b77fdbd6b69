import { spawn } from "node:child_process";
import { once } from "node:events";
import { chown, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { PostgresServer } from "@concordat/storage-postgres/testing";
import { expect, onTestFinished } from "vitest";
import { freePort } from "../../testing/free-port.js";

/** Starts PgBouncer in transaction mode until the test ends, and returns its port. */
export const startPgBouncer = async (program: string, { directory, url }: PostgresServer): Promise<string> => {
  const port = String(await freePort());
  const [users, file] = [join(directory, "users"), join(directory, "pgbouncer.ini")];
  const settings = [
    "[databases]",
    `* = host=127.0.0.1 port=${new URL(url).port}`,
    "[pgbouncer]",
    "listen_addr = 127.0.0.1",
    `listen_port = ${port}`,
    "unix_socket_dir =",
    "auth_type = trust",
    `auth_file = ${users}`,
    "pool_mode = transaction",
    "server_login_retry = 0",
    // No state of a session survives its transaction, even if the next transaction gets the same connection.
    "server_reset_query_always = 1",
  ];
  await writeFile(users, '"bridge" ""\n"concordat" ""\n');
  await writeFile(file, settings.join("\n"));
  const { gid, uid } = await stat(directory);
  // An earlier test may have set a umask that hides new files from other users.
  for (const path of [users, file]) await chown(path, uid, gid);
  const pooler = spawn(program, [file], { gid, uid, stdio: ["ignore", "ignore", "pipe"] });
  const exited = once(pooler, "exit");
  onTestFinished(async () => {
    pooler.kill("SIGKILL");
    await exited;
  });
  let log = "";
  pooler.stderr.on("data", (chunk) => {
    log += chunk;
  });
  await expect.poll(() => log).toContain("process up");
  return port;
};
