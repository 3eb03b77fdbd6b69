import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFile, writeFile } from "node:fs/promises";
import { get as httpGet, type IncomingMessage } from "node:http";
import { join } from "node:path";
import { constants, createGunzip } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { fetchOnce, type HttpAnswer } from "../testing/http.js";
import { installedProgram } from "../testing/installed-program.js";
import { TestNode } from "../testing/node.js";

/** The header that browsers and many HTTP libraries send. */
const COMPRESSED = { "accept-encoding": "gzip" };
const PAGE = new URL("../../../../docs/guides/deployment.md", import.meta.url);

interface Proxy {
  readonly name: string;
  readonly program: string | undefined;
  /**
   * Writes the proxy's configuration, which is Debian's default plus compression and the lines from the deployment
   * guide. Returns the proxy's arguments.
   */
  readonly configure: (directory: string, port: number, nodePort: number) => Promise<readonly string[]>;
}

/** Returns the guide's code block that starts with `beginning`, with the node's port substituted. */
const blockOf = async (beginning: string, nodePort: number): Promise<string> => {
  const page = await readFile(PAGE, "utf8");
  const at = page.indexOf(`\n${beginning}`);
  expect(at).toBeGreaterThan(0);
  return page.slice(at, page.indexOf("\n```\n", at)).replaceAll("127.0.0.1:8443", `127.0.0.1:${nodePort}`);
};

const nginx: Proxy = {
  name: "nginx",
  program: installedProgram("nginx", "nginx", "the data API behind nginx"),
  configure: async (directory, port, nodePort) => {
    const debian = await readFile("/etc/nginx/nginx.conf", "utf8");
    const server = `server { listen 127.0.0.1:${port}; ${await blockOf("location / {", nodePort)} }`;
    const text = debian
      .replace(/^user .*$/m, "")
      .replace(/^pid .*$/m, `pid ${directory}/nginx.pid;`)
      .replace(/^include .*$/gm, "")
      .replace(/\/var\/log\/nginx/g, directory)
      .replace(/^\s*include \/etc\/nginx\/(conf\.d|sites-enabled)\/.*$/gm, "")
      .replace(/^http \{$/m, `http {\n${server}\ngzip_types *; gzip_min_length 1; gzip_proxied any;`);
    await writeFile(join(directory, "nginx.conf"), text);
    return ["-p", directory, "-c", join(directory, "nginx.conf"), "-g", "daemon off;"];
  },
};

const caddy: Proxy = {
  name: "Caddy",
  program: installedProgram("caddy", "caddy", "the data API behind Caddy"),
  configure: async (directory, port, nodePort) => {
    const site = (await blockOf("api.example {", nodePort)).replace("api.example", `http://api.example:${port}`);
    const compressing = site.replace("{", "{\n  encode {\n    gzip\n    minimum_length 1\n  }");
    // The default admin port could conflict with another Caddy on this machine.
    await writeFile(join(directory, "Caddyfile"), `{\n  admin off\n}\n${compressing}\n`);
    return ["run", "--config", join(directory, "Caddyfile")];
  },
};

for (const { name, program, configure } of [nginx, caddy])
  describe.runIf(program !== undefined)(`behind ${name}`, () => {
    let node: TestNode;
    let proxy: ChildProcess;
    let port = 0;
    let headers: Record<string, string> = {};

    beforeAll(async () => {
      const nodePort = await freePort();
      port = await freePort();
      node = await TestNode.create();
      await node.editConfig(
        (text) => `bindaddress = "127.0.0.1:${nodePort}"\n${text}\n[api]\nproxy_host = "api.example"\n`,
      );
      await node.start();
      const { token } = await node.json<{ token: string }>("token", "create", "program", "--scope", "write");
      headers = { authorization: `Bearer ${token}`, host: `api.example:${port}`, "content-type": "application/json" };
      const args = await configure(node.directory, port, nodePort);
      proxy = spawn(program as string, args, { stdio: "ignore", env: { ...process.env, HOME: node.directory } });
      await eventually(
        () => fetchOnce({ port, path: "/readyz", headers }).catch(() => undefined),
        (answer) => answer?.status === 200,
      );
    });

    afterAll(async () => {
      const ended = once(proxy, "exit");
      proxy.kill("SIGTERM");
      await ended;
      await node.destroy();
    });

    const send = (
      method: string,
      path: string,
      body?: object,
      more: Record<string, string> = {},
    ): Promise<HttpAnswer> =>
      fetchOnce({ port, method, path, headers: { ...headers, ...more }, ...(body && { body: JSON.stringify(body) }) });

    it("reads and writes small and large entries with preconditions", async () => {
      const created = await send("POST", "/v1/entries", { attributes: { title: "x" } });
      expect(created.status).toBe(201);
      const path = `/v1/entries/${JSON.parse(created.body).uuid}`;
      const { etag = "", "content-encoding": encoding } = (await send("GET", path, undefined, COMPRESSED)).headers;
      expect(encoding).toBe("gzip");
      const large = { attributes: { text: "x".repeat(3_000_000) } };
      expect((await send("PATCH", path, large, { "if-match": etag })).status).toBe(200);
      expect((await send("PATCH", path, large, { "if-match": etag })).status).toBe(412);
      expect(JSON.parse((await send("GET", path)).body).attributes.text).toHaveLength(3_000_000);
      const filter = encodeURIComponent(`title eq "${"ж".repeat(8_000)}"`);
      expect((await send("GET", `/v1/entries?filter=${filter}`)).status).toBe(200);
      expect((await send("DELETE", path)).status).toBe(204);
      const gone = await send("GET", path);
      expect([gone.status, gone.headers["content-type"]]).toEqual([410, "application/problem+json"]);
    });

    it("allows writes from the proxy's own origin and rejects other origins", async () => {
      const write = (origin: string) => send("POST", "/v1/entries", { attributes: { title: "x" } }, { origin });
      expect((await write("https://api.example")).status).toBe(201);
      expect((await write("https://elsewhere.example")).status).toBe(403);
      expect((await write("null")).status).toBe(403);
    });

    it("streams changes through the proxy without buffering", async () => {
      const asked = { port, host: "127.0.0.1", path: "/v1/changes", headers: { ...headers, ...COMPRESSED } };
      const feed = httpGet({ ...asked, agent: false });
      const [response] = (await once(feed, "response")) as [IncomingMessage];
      let heard = "";
      const isPacked = response.headers["content-encoding"] === "gzip";
      const text = isPacked ? response.pipe(createGunzip({ flush: constants.Z_SYNC_FLUSH })) : response;
      text.setEncoding("utf8").on("data", (part: string) => {
        heard += part;
      });
      response.on("error", () => undefined);
      const hears = (text: string) =>
        eventually(
          () => heard,
          (all) => all.includes(text),
        );
      await hears("id:");
      for (const title of ["first", "second"]) {
        await send("POST", "/v1/entries", { attributes: { title } });
        await hears(`"title":"${title}"`);
      }
      feed.destroy();
    });
  });
