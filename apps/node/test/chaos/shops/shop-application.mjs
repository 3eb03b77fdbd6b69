// A shop's own server, which embeds its replica. The test copies this file next to the installed package.
import { createServer } from "node:http";
import { setFlagsFromString } from "node:v8";
import { getRequestListener } from "@hono/node-server";
import { createRoute, getDb, port } from "./shop-node.mjs";

// The manual recommends this limit, which the daemon also sets. Uncollected garbage would look like a leak.
setFlagsFromString("--heap-growing-percent=50");

await getDb();

const server = createServer(getRequestListener(createRoute(), { overrideGlobalObjects: false }));
server.listen(port, "127.0.0.1", () => process.stdout.write("ready\n"));
process.once("SIGTERM", () => server.close());
