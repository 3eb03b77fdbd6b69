// Usage: node server.mjs PORT NODES.json
//
// Serves the page, and proxies its data API requests to the first node that responds, adding that node's token.
// NODES.json contains [{ "url": "http://127.0.0.1:8080", "token": "…" }, …].
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { fileURLToPath } from "node:url";
import { build } from "esbuild";

const [port = "8000", file = "nodes.json"] = process.argv.slice(2);
const nodes = JSON.parse(await readFile(file, "utf8"));
const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));
const { outputFiles } = await build({ entryPoints: [pathOf("page.js")], bundle: true, format: "esm", write: false });
const files = {
  "/": ["text/html; charset=utf-8", await readFile(pathOf("page.html"))],
  "/page.js": ["text/javascript", outputFiles[0].contents],
  "/worker.js": ["text/javascript", await readFile(pathOf("worker.js"))],
};

const passOn = async (request, response) => {
  const { method, headers, url } = request;
  // Reject cross-origin requests and other host names, so that other websites cannot write with these tokens.
  if (headers.host !== `127.0.0.1:${port}` || headers["sec-fetch-site"] !== "same-origin")
    return response.writeHead(403).end();
  const gone = new AbortController();
  response.once("close", () => gone.abort());
  const given = {
    method,
    signal: gone.signal,
    ...(method !== "GET" && { body: Buffer.concat(await request.toArray()) }),
  };
  const position = headers["last-event-id"] && { "last-event-id": headers["last-event-id"] };
  for (const node of nodes) {
    const own = { authorization: `Bearer ${node.token}`, "content-type": "application/json", ...position };
    const answer = await fetch(node.url + url, { ...given, headers: own }).catch(() => undefined);
    if (answer === undefined || answer.status >= 500) continue;
    response.writeHead(answer.status, { "content-type": answer.headers.get("content-type") ?? "text/plain" });
    return answer.body ? pipeline(Readable.fromWeb(answer.body), response) : response.end();
  }
  return response.writeHead(503).end();
};

const server = createServer((request, response) => {
  const [type, content] = files[request.url] ?? [];
  if (type) response.writeHead(200, { "content-type": type }).end(content);
  else passOn(request, response).catch(() => response.destroy());
});
server.listen(Number(port), "127.0.0.1", () => process.stdout.write(`http://127.0.0.1:${port}\n`));
