import { once } from "node:events";
import { createServer } from "node:http";
import { createApi } from "@concordat/http-api";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { getRequestListener } from "@hono/node-server";

const replica = await openReplica({ storage: memoryStorage() });
const dataApi = getRequestListener(createApi({ replica, version: "1.0.0" }).fetch);

const server = createServer(async (request, response) => {
  if (request.url !== "/") return dataApi(request, response);
  const { totals } = replica.status();
  return response.end(`This server holds ${totals.liveEntries} entries.\n`);
});

server.listen(Number(process.env.PORT ?? 8080), "127.0.0.1");
await once(server, "listening");
process.stdout.write(`http://127.0.0.1:${server.address().port}\n`);

process.once("SIGTERM", async () => {
  // Closing the replica also ends the change feeds, which would otherwise keep the server open.
  await replica.close();
  server.close();
});
