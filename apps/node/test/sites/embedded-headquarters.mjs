// An application that embeds the full node of a retail chain. `shop-outage.test.ts` runs it as a separate process.
import { defineKinds, serve, sharedReplica } from "@concordat/concordat";

const { BIND_ADDRESS: bindAddress, KINDS: kinds, ORIGIN: origin } = process.env;
const directory = "./data";

const getDb = sharedReplica({
  directory,
  kinds: defineKinds(JSON.parse(kinds)),
  history: true,
  onOpen: (db) => serve(db, { directory, origin, bindAddress }),
});

await getDb();
process.stdout.write("ready\n");
