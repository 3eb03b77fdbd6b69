// Usage: node server.mjs [port] [data directory]
import { randomUUID } from "node:crypto";
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { serve } from "@hono/node-server";
import { lmdbStorage, openReplica } from "concordat";
import { createSync } from "concordat/http";
import { build } from "esbuild";
import { Hono } from "hono";
import { deleteCookie, setCookie } from "hono/cookie";
import { parse } from "hono/utils/cookie";
import { kinds } from "./kinds.js";

const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
const [port = "8080", directory = pathOf("data")] = process.argv.slice(2);

// A real application would have its own user accounts, and would store only password hashes.
const PASSWORD = "demo";
const TEAMS = new Map([
  ["ann", ["Design"]],
  ["bob", ["Design", "Support"]],
  ["cleo", ["Support"]],
]);

// Sessions are stored as entries, so they would replicate to every node in a cluster. They are never sent to clients.
const session = { token: { type: "string", unique: true, history: false }, user: { type: "string" } };
const db = await openReplica({ storage: lmdbStorage(directory), kinds: { ...kinds, session }, history: true });

const sessionOf = async (request) => {
  const { token } = parse(request.headers.get("cookie") ?? "");
  return token ? db.kinds.session.first({ where: { token } }) : undefined;
};

const sync = createSync(db, {
  kinds: ["task"],
  rightsOf: async (request) => {
    const user = (await sessionOf(request))?.attributes.user;
    const teams = TEAMS.get(user);
    if (!teams) return undefined;
    // Team members share the team's tasks, except for the private ones. Nobody can change what these conditions test.
    const where = { task: { or: [{ isPrivate: false }, { author: user }] } };
    // Only the author can create or delete a task.
    const allows = ({ before, after }) => Boolean(before && after) || (before ?? after).attributes.author === user;
    const grants = [{ reads: teams, writes: teams, kinds: ["task"], where }];
    return { user, reads: [], writes: [], kinds: [], grants, allows };
  },
});

const app = new Hono();

app.post("/sync", (c) => sync(c.req.raw));

app.post("/session", async (c) => {
  const { user, password } = await c.req.json();
  if (!TEAMS.has(user) || password !== PASSWORD) return c.body(null, 401);
  const token = randomUUID();
  await db.kinds.session.create({ token, user });
  setCookie(c, "token", token, { httpOnly: true, sameSite: "Strict", maxAge: 30 * 86_400 });
  return c.json({ user, teams: TEAMS.get(user) });
});

app.delete("/session", async (c) => {
  const found = await sessionOf(c.req.raw);
  if (found) await db.kinds.session.delete(found.uuid);
  deleteCookie(c, "token");
  return c.body(null, 204);
});

const bundling = { entryPoints: [pathOf("page/main.jsx")], bundle: true, minify: true, jsx: "automatic", write: false };
const [script] = (await build({ ...bundling, format: "esm" })).outputFiles;
for (const [path, type, content] of [
  ["/", "text/html", await readFile(pathOf("page/index.html"))],
  ["/style.css", "text/css", await readFile(pathOf("page/style.css"))],
  ["/worker.js", "text/javascript", await readFile(pathOf("../offline-worker.js"))],
  ["/main.js", "text/javascript", script.text],
])
  app.get(path, (c) => c.body(content, 200, { "content-type": `${type}; charset=utf-8` }));

if ((await db.kinds.task.count()) === 0)
  for (const [area, title, status, author, votes] of [
    ["Design", "Sketch the new checkout", "todo", "ann", 3],
    ["Design", "Choose a typeface for the manual", "todo", "bob", 1],
    ["Design", "Redraw the icons", "doing", "ann", 2],
    ["Design", "Test the colours for contrast", "done", "bob", 0],
    ["Support", "Answer the open tickets", "doing", "cleo", 4],
    ["Support", "Write the article on refunds", "todo", "bob", 0],
  ])
    await db.kinds.task.create({ area, title, status, author, votes, addedAt: new Date() });

serve({ fetch: app.fetch, hostname: "127.0.0.1", port: Number(port) }, (address) => {
  process.stdout.write(
    `Open http://localhost:${address.port} and log in as ann, bob or cleo. The password is "demo".\n`,
  );
}).once("error", (error) => {
  process.stderr.write(`Cannot listen on port ${port} (${error.message}). Pass a free port as the first argument.\n`);
  process.exit(1);
});
