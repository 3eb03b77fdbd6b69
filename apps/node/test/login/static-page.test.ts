import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { cp, mkdir, rename, rm, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { fetchOnce } from "../testing/http.js";
import { createNode } from "../testing/nodes.js";
import { configureSync } from "../testing/sync-node.js";

it("the page is served for GET and HEAD, and is revalidated with an ETag", async () => {
  const { node, port, www } = await configureSync(await createNode());
  const [path, body] = ["/caf%C3%A9.js", randomBytes(100_000).toString("hex")];
  await writeFile(join(www, "café.js"), body);
  await node.start();
  const headers = {
    "cache-control": "no-cache",
    "x-content-type-options": "nosniff",
    "content-security-policy": "frame-ancestors 'self'",
    "content-length": "200000",
    "content-type": expect.stringContaining("javascript"),
  };
  const first = await fetchOnce({ port, path });
  expect(first).toMatchObject({ status: 200, headers, body });
  expect(await fetchOnce({ port, path, method: "HEAD" })).toMatchObject({ status: 200, headers, body: "" });
  expect((await fetchOnce({ port, path, method: "POST" })).status).toBe(404);
  const revalidate = () => fetchOnce({ port, path, headers: { "if-none-match": `W/${first.headers.etag}` } });
  expect((await revalidate()).status).toBe(304);
  await writeFile(join(www, "café.js"), "");
  expect(await revalidate()).toMatchObject({ status: 200, body: "" });
  for (const route of ["/", "/orders/7?code=a.b", "/ui"])
    expect((await fetchOnce({ port, path: route })).body).toBe("<h1>Till</h1>");
});

it("only regular, visible files inside the page are served", async () => {
  const { node, port, www } = await configureSync(await createNode());
  for (const name of [".git", "folder.d", "../www-private"]) await mkdir(join(www, name));
  for (const name of [".env", ".git/a.txt", "../www-private/a.txt"]) await writeFile(join(www, name), "secret");
  const links = {
    "key.pem": "../data/identity.pem",
    up: "..",
    "env.txt": ".env",
    "start.html": "index.html",
    ".start.html": "index.html",
  };
  for (const [name, target] of Object.entries(links)) await symlink(target, join(www, name));
  await rename(node.configFile, join(www, "node.toml"));
  await symlink("www/node.toml", node.configFile);
  execFileSync("mkfifo", [join(www, "pipe.txt")]);
  await node.start();
  const paths = [
    "/.env",
    "/%2egit/a.txt",
    "/.start.html",
    "/env.txt",
    "/key.pem",
    "/up/www-private/a.txt",
    "/../server.toml",
    "/..%2fserver.toml",
    "/pipe.txt",
    "/node.toml",
    "/folder.d",
    "/%00.txt",
    "/%ff.txt",
    "/missing.js",
  ];
  for (const path of paths) expect((await fetchOnce({ port, path })).status, path).toBe(404);
  expect((await fetchOnce({ port, path: "/start.html" })).status).toBe(200);

  await rm(www, { recursive: true });
  await symlink("data", www);
  expect((await fetchOnce({ port, path: "/identity.pem" })).status).toBe(404);
});

it("a page that would publish secrets is rejected", async () => {
  const { node, www } = await configureSync(await createNode());
  const valid = await node.config();
  await cp(join(node.directory, "data/identity.pem"), join(www, "tls.pem"));
  await mkdir(join(node.directory, "data/inner"));
  await symlink("www", join(node.directory, "link"));
  for (const text of [
    ...[".", "data/inner", "missing", "www/index.html"].map((page) => valid.replace('"www"', `"${page}"`)),
    valid.replace('"./data"', '"link/new"'),
    valid.replace("[sync]", '[sync]\ntls_cert = "link/tls.pem"\ntls_key = "link/tls.pem"'),
    `${valid}[backup]\ndirectory = "www/backups"\n`,
  ]) {
    await node.writeConfig(text);
    expect((await node.run("configtest")).stderr, text).toContain("page in [sync]");
  }
  await expect(node.start()).rejects.toMatchObject({ code: "bad_configuration" });
});
