// A shop's own server, which embeds its replica. The test copies this file next to the installed package.
import { existsSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { setFlagsFromString } from "node:v8";
import { getRequestListener } from "@hono/node-server";
import { serve, sharedReplica } from "concordat";
import { createSync, jwtRights } from "concordat/http";

// The manual recommends this limit, which the daemon also sets. Uncollected garbage would look like a leak.
setFlagsFromString("--heap-growing-percent=50");

const { login, port, replica } = JSON.parse(readFileSync("settings.json", "utf8"));
const directory = "./data";

const logAt = (level) => (event, msg) =>
  process.stderr.write(`${JSON.stringify({ level, time: new Date(), event, msg })}\n`);

const getDb = sharedReplica({
  ...replica,
  directory,
  log: { debug: () => undefined, info: logAt("info"), warn: logAt("warn"), error: logAt("error") },
  onOpen: async (db) => {
    const { members } = await serve(db, { directory, memberFile: "./shop.member" });
    if (!existsSync("invitation")) return;
    await members.join(readFileSync("invitation", "utf8"));
    rmSync("invitation");
  },
});
await getDb();

const sync = createSync(getDb, { rightsOf: jwtRights({ ...login, directory, signal: getDb.stopping }) });
const server = createServer(getRequestListener(sync, { overrideGlobalObjects: false }));
server.listen(port, "127.0.0.1", () => process.stdout.write("ready\n"));
process.once("SIGTERM", () => server.close());
