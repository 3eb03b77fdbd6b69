import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { cp, mkdir, rename, rm, symlink, writeFile } from "node:fs/promises";
import { connect } from "node:net";
import { dirname, join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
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
    vary: "accept-encoding",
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

it("a path gets its file, its directory's index, or the root's index if the request accepts HTML", async () => {
  const { node, port, www } = await configureSync(await createNode());
  const files = ["admin/index.html", ".well-known/acme-challenge/a", ".well-known/.env", "admin/.well-known/a"];
  for (const name of files) {
    await mkdir(dirname(join(www, name)), { recursive: true });
    await writeFile(join(www, name), name);
  }
  await node.start();
  const [html, home] = ["text/html,*/*;q=0.8", "<h1>Till</h1>"];
  for (const [path, accept, expected] of [
    ["/admin/", "*/*", "admin/index.html"],
    ["/admin", html, 302],
    ["/", "application/json", home],
    ["/staff/a.b", html, home],
    ["/staff/a.b", "*/*", 404],
    ["/staff/7", "application/json", 404],
    ["/staff/7", "text/html;q=0, */*", 404],
    ["/.well-known/acme-challenge/a", "*/*", ".well-known/acme-challenge/a"],
    ["/.well-known/missing", html, 404],
    ["/.well-known/.env", html, 404],
    ["/.well-known/..%2f..%2fserver.toml", html, 404],
    ["/admin/.well-known/a", html, 404],
  ] as const) {
    const { body, status } = await fetchOnce({ port, path, headers: { accept } });
    expect(status === 200 ? body : status, `${path} for ${accept}`).toBe(expected);
  }
});

it("a directory without its slash is redirected within the origin, and keeps its query", async () => {
  const { node, port, www } = await configureSync(await createNode());
  for (const name of ["office", "office/café", "http:office"]) {
    await mkdir(join(www, name));
    await writeFile(join(www, name, "index.html"), name);
  }
  await node.start();
  for (const path of ["/office", "//office", "/office/caf%C3%A9", "/http:office"]) {
    const { headers } = await fetchOnce({ port, path: `${path}?day=3` });
    const behindProxy = `https://shop.example/till${path}`;
    expect(new URL(String(headers.location), behindProxy).href).toBe(`${behindProxy}/?day=3`);
  }
});

it("text is compressed, and other files are not", async () => {
  const { node, port, www } = await configureSync(await createNode());
  const text = randomBytes(50_000).toString("hex");
  for (const name of ["app.js", "logo.png"]) await writeFile(join(www, name), text);
  await node.start();
  const get = (name: string, headers = {}) => fetch(`http://127.0.0.1:${port}/${name}`, { headers });
  const [script, image] = [await get("app.js"), await get("logo.png")];
  expect([script, image].map(({ headers }) => headers.get("content-encoding"))).toEqual(["gzip", null]);
  expect([await script.text(), await image.text()]).toEqual([text, text]);
  expect((await get("app.js", { "if-none-match": script.headers.get("etag") })).status).toBe(304);
});

it("a request without a token cannot keep its connection open with an endless body", async () => {
  const { node, port } = await configureSync(await createNode());
  await node.start();
  const sendUntilClosed = async (target: string, framing: string): Promise<void> => {
    const socket = connect(port, "127.0.0.1").on("error", () => undefined);
    socket.resume().write(`${target} HTTP/1.1\r\nhost: localhost\r\n${framing}\r\n\r\n`);
    const timer = setInterval(() => socket.write("1\r\nx\r\n"), 20);
    onTestFinished(() => clearInterval(timer));
    await expect.poll(() => socket.destroyed, { message: `${target} with ${framing}`, timeout: 20_000 }).toBe(true);
  };
  const targets = [
    "GET /",
    "HEAD /",
    "GET /missing.js",
    "GET /sync",
    "OPTIONS /sync",
    "POST /sync",
    "PUT /",
    "TRACE /",
  ];
  const framings = ["transfer-encoding: chunked", "content-length: 9000000000"];
  await Promise.all(targets.flatMap((target) => framings.map((framing) => sendUntilClosed(target, framing))));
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
