// Usage: node app.mjs NAME PAGE-PORT REPLICATION-PORT
// Several instances of this application share one list. They discover each other through the `nodes` folder.
// @ts-check
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import { lmdbStorage, openReplica, parseUuid, serve } from "concordat";

const [name = "a", pagePort = "8080", replicationPort = "8444"] = process.argv.slice(2);

const replica = await openReplica({
  storage: lmdbStorage(`data/${name}`),
  attributes: { title: { type: "string", required: true, ordered: true }, votes: { merge: "counter" } },
});

const origin = `repl://127.0.0.1:${replicationPort}`;
const served = await serve(replica, { directory: `data/${name}`, memberFile: `members/${name}`, origin });

// Every node needs the other nodes' certificates. In this example, they are exchanged through a shared folder.
await mkdir("nodes", { recursive: true });
await writeFile(`nodes/${name}.json`, JSON.stringify({ origin, certificate: served.certificate }));

let known = "";
const meetOthers = async () => {
  const names = (await readdir("nodes")).sort();
  if (names.join() === known) return;
  const others = names.filter((file) => file !== `${name}.json`);
  const partners = await Promise.all(
    others.map(async (file) => ({
      ...JSON.parse(await readFile(`nodes/${file}`, "utf8")),
      automaticRefresh: file === names[0], // a new node starts with a copy of the first node's list
    })),
  );
  await served.setPartners(partners);
  known = names.join();
};
const looking = setInterval(() => meetOthers().catch(() => undefined), 500); // retry, because a file may be partly written

/** Returns the data that the page displays. */
const state = async () => {
  const { entries } = await replica.query({ orderBy: "title" });
  const { conflicts } = await replica.conflicts();
  return {
    name,
    isApart: replica.status().partners.some(({ state }) => state === "paused"),
    items: entries.map(({ uuid, attributes }) => ({ uuid, ...attributes })),
    conflicts: conflicts.map(({ id, winner, losers }) => ({ id, shown: winner?.value, other: losers[0]?.value })),
  };
};

/**
 * The actions that the page can request. @type {Record<string, (given: Record<string, string>) => Promise<unknown>>}
 */
const actions = {
  add: ({ title = "" }) => replica.create({ title }),
  rename: ({ uuid = "", title = "" }) => replica.modify(idOf(uuid), { title }),
  vote: ({ uuid = "" }) => replica.modify(idOf(uuid), { votes: { increment: 1 } }),
  remove: ({ uuid = "" }) => replica.delete(idOf(uuid)),
  keep: ({ id = "", side }) => replica.resolveConflict(id, { action: side === "other" ? "keep-loser" : "keep-winner" }),
  part: () => Promise.all(replica.status().partners.map((partner) => replica.pausePartner(partner.origin))),
  meet: () => Promise.all(replica.status().partners.map((partner) => replica.resumePartner(partner.origin))),
};

const idOf = (/** @type {string} */ text) => {
  const uuid = parseUuid(text);
  if (uuid === undefined) throw new Error(`"${text}" is not a UUID.`);
  return uuid;
};

const server = createServer(async (request, response) => {
  try {
    if (request.method === "POST") {
      const { action, ...given } = JSON.parse(await text(request));
      await actions[action]?.(given);
      response.end(JSON.stringify(await state()));
    } else if (request.url === "/live") {
      response.writeHead(200, { "content-type": "text/event-stream" });
      for await (const _ of replica.live({ orderBy: "title" })) {
        if (response.destroyed) return;
        response.write(`data: ${JSON.stringify(await state())}\n\n`);
      }
      response.end();
    } else {
      response.writeHead(200, { "content-type": "text/html; charset=utf-8" });
      response.end(await readFile(new URL("page.html", import.meta.url)));
    }
  } catch (error) {
    response.writeHead(400).end(String(error));
  }
});
server.listen(Number(pagePort), "127.0.0.1", () => process.stdout.write(`http://127.0.0.1:${pagePort}\n`));

process.once("SIGTERM", async () => {
  clearInterval(looking);
  await replica.close(); // also ends the live queries and the connections to other nodes
  server.close();
});
