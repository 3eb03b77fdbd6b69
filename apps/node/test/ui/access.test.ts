import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { startCommand } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { fetchOnce, type HttpAnswer } from "../testing/http.js";
import { TestNode } from "../testing/node.js";
import { type RunningUi, startUi } from "../testing/ui.js";

let node: TestNode;
let ui: RunningUi;

beforeAll(async () => {
  node = await TestNode.create();
  await node.start();
  ui = await startUi(node, "--no-open");
});

afterAll(async () => {
  await ui.stop();
  await node.destroy();
});

/** Returns the headers that a browser sends for requests from the web UI. */
const asPage = (): Record<string, string> => ({
  origin: `http://127.0.0.1:${ui.port}`,
  "sec-fetch-site": "same-origin",
});

const get = (path: string, headers: Record<string, string> = {}): Promise<HttpAnswer> =>
  fetchOnce({ port: ui.port, path: ui.path + path, headers });

const post = (path: string, body: string, headers: Record<string, string> = asPage()): Promise<HttpAnswer> =>
  fetchOnce({ port: ui.port, method: "POST", path: ui.path + path, body, headers });

/** The session cookie. The token is exchanged only once, by the first test that needs a session. */
let cookie: string | undefined;
const session = async (): Promise<string> => {
  if (cookie === undefined) {
    const { status, headers } = await post("session", ui.token);
    expect(status).toBe(204);
    cookie = headers["set-cookie"]?.[0]?.split(";")[0] ?? "";
  }
  return cookie;
};

describe("the one-time link", () => {
  it("prints only a loopback link on stdout, with the token in the URL fragment", () => {
    expect(ui.command.output.stdout).toBe(`${ui.url}\n`);
    expect(ui.url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/[\w-]{43}\/#[\w-]{43}$/);
  });

  it("rejects a wrong token, a cross-origin request, and a request without an Origin header", async () => {
    expect((await post("session", "x".repeat(43))).status).toBe(403);
    expect((await post("session", ui.token, { origin: "http://evil.example" })).status).toBe(403);
    expect((await post("session", ui.token, { ...asPage(), "sec-fetch-site": "same-site" })).status).toBe(403);
    expect((await post("session", ui.token, {})).status).toBe(403);
  });

  it("creates a session only once per link, and logs a second attempt", async () => {
    await session();
    const again = await post("session", ui.token);
    expect(again.status).toBe(403);
    expect(again.headers["set-cookie"]).toBeUndefined();
    expect(ui.command.output.stderr).toContain("Rejected a link that was already used");
  });
});

describe("the web UI session", () => {
  it("stores the session in an HttpOnly, SameSite cookie that is limited to the web UI's path", async () => {
    const { exitCode, stdout } = await startCommand(["ui", "--no-open"], node.directory).exited;
    expect(exitCode).toBe(0);
    const { headers: answered } = await post("session", new URL(stdout).hash.slice(1));
    expect(answered["set-cookie"]?.[0]).toMatch(
      new RegExp(`^concordat_ui=[\\w-]{43}; Path=${ui.path}; HttpOnly; SameSite=Strict$`),
    );
  });

  it("requires a session for everything except the static files", async () => {
    expect((await get("")).status).toBe(200);
    expect((await get("api/overview", asPage())).status).toBe(401);
    expect((await get("api/overview", { ...asPage(), cookie: "concordat_ui=x" })).status).toBe(401);
    expect((await post("api/reload", "")).status).toBe(401);
    const { status, body } = await get("api/overview", { ...asPage(), cookie: await session() });
    expect(status).toBe(200);
    expect(JSON.parse(body)).toMatchObject({ status: { health: "ok", origin: node.origin }, findings: [] });
  });

  it("rejects requests from other origins, including other local ports", async () => {
    const headers = { ...asPage(), cookie: await session() };
    for (const foreign of [
      { ...headers, "sec-fetch-site": "same-site" },
      { ...headers, "sec-fetch-site": "cross-site" },
      { ...headers, origin: "http://127.0.0.1:1" },
      { ...headers, origin: "null" },
    ]) {
      expect((await post("api/reload", "", foreign)).status).toBe(403);
    }
    const withoutOrigin = { "sec-fetch-site": "same-origin", cookie: await session() };
    expect((await post("api/reload", "", withoutOrigin)).status).toBe(403);
    expect((await post("api/reload", "", headers)).status).toBe(200);
  });

  it("exposes only the API routes that the web UI needs", async () => {
    const headers = { ...asPage(), cookie: await session() };
    expect(JSON.parse((await get("api/v1/conflicts?limit=5", headers)).body)).toEqual({ conflicts: [] });
    for (const path of [
      "api/v1/admin/export",
      "api/v1/admin/backup",
      "api/v1/entries/../admin/export",
      "api/v1/admin/status",
      "api/metrics",
    ]) {
      expect([path, (await get(path, headers)).status]).toEqual([path, 404]);
    }
    expect((await post("api/v1/admin/verify", "", headers)).status).toBe(404);
    expect((await post("api/v1/admin/restore", "{}", headers)).status).toBe(404);
  });

  it("protects the routes for sites, backups and tokens in the same way as all other routes", async () => {
    const foreign = { ...asPage(), cookie: await session(), "sec-fetch-site": "same-site" };
    for (const path of ["api/backup", "api/v1/admin/backups", "api/v1/admin/tokens"])
      expect([path, (await get(path, asPage())).status, (await get(path, foreign)).status]).toEqual([path, 401, 403]);
    for (const name of ["backups", "tokens", "members/areas", "members/retire", "members/set"]) {
      const path = `api/v1/admin/${name}`;
      const statuses = [(await post(path, "{}")).status, (await post(path, "{}", foreign)).status];
      expect([path, ...statuses]).toEqual([path, 401, 403]);
    }
  });

  it("never sends the node's private keys with a backup", async () => {
    const headers = { ...asPage(), cookie: await session() };
    const withIdentity = await fetchOnce({ socketPath: node.socketPath, path: "/v1/admin/backup?identity=true" });
    expect(withIdentity.body).toContain("identity.pem");
    const downloaded = await get("api/backup?identity=true", headers);
    expect(downloaded.status).toBe(200);
    expect(downloaded.body).not.toContain("identity.pem");
    expect((await get("api/backup?name=../backup%3Fidentity=true", headers)).status).toBe(400);
  });

  it("rejects backup creation, backup downloads and token creation in read-only mode", async () => {
    const { port, path, token, stop } = await startUi(node, "--no-open", "--read-only");
    const origin = `http://127.0.0.1:${port}`;
    const entered = await fetchOnce({ port, method: "POST", path: `${path}session`, body: token, headers: { origin } });
    const headers = { origin, cookie: entered.headers["set-cookie"]?.[0]?.split(";")[0] ?? "" };
    const statusOf = async (method: string, route: string) =>
      (await fetchOnce({ port, method, path: `${path}api/${route}`, headers })).status;
    expect(await statusOf("GET", "v1/admin/backups")).toBe(200);
    expect(await statusOf("GET", "backup")).toBe(403);
    expect(await statusOf("POST", "v1/admin/backups")).toBe(403);
    expect(await statusOf("POST", "v1/admin/tokens")).toBe(403);
    await stop();
  });
});

describe("web UI responses", () => {
  it("sets a strict content security policy and other security headers on every response", async () => {
    for (const path of ["", "api/overview", "nothing"]) {
      const { headers } = await get(path);
      expect(headers["content-security-policy"]).toBe(
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; font-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
      );
      expect(headers).toMatchObject({
        "x-frame-options": "DENY",
        "x-content-type-options": "nosniff",
        "referrer-policy": "no-referrer",
        "cross-origin-opener-policy": "same-origin",
        "cross-origin-resource-policy": "same-origin",
        "cache-control": "no-store",
      });
      expect(headers["access-control-allow-origin"]).toBeUndefined();
    }
  });

  it("rejects unknown Host headers to prevent DNS rebinding", async () => {
    expect((await get("", { host: `evil.example:${ui.port}` })).status).toBe(403);
    expect((await get("", { host: `localhost:${ui.port}` })).status).toBe(200);
  });

  it("returns 404 for paths outside the secret base path", async () => {
    for (const path of ["/", "/index.html", "/api/overview", `${ui.path}../`]) {
      expect((await fetchOnce({ port: ui.port, path })).status).toBe(404);
    }
  });
});

describe("concordat ui", () => {
  it("prints the link as JSON, uses the given port, and exits 0 on Ctrl-C", async () => {
    const port = await freePort();
    const command = startCommand(["ui", "--json", "--port", String(port)], node.directory);
    const printed = await eventually(
      () => command.output.stdout,
      (text) => text.includes("\n"),
    );
    expect(new URL(JSON.parse(printed).url).port).toBe(String(port));
    command.interrupt();
    expect(await command.exited).toMatchObject({ exitCode: 0, stderr: "" });
  });

  it("exits with 2 for an invalid port, 1 for a port in use, and 3 if no daemon is running", async () => {
    expect((await node.run("ui", "--port", "seven")).exitCode).toBe(2);
    const taken = await node.run("ui", "--port", String(ui.port));
    expect(taken.exitCode).toBe(1);
    expect(taken.stderr).toContain("already in use");
    expect(taken.stderr).toContain("(--port)");
    const stopped = await TestNode.create();
    expect((await stopped.run("ui")).exitCode).toBe(3);
    await stopped.destroy();
  });

  it("returns 503 while the daemon is stopped, and recovers when it restarts", async () => {
    const headers = { ...asPage(), cookie: await session() };
    await node.stop();
    const { status, body } = await get("api/overview", headers);
    expect(status).toBe(503);
    expect(JSON.parse(body)).toMatchObject({ type: "urn:concordat:error:daemon_not_running" });
    await node.start();
    expect((await get("api/overview", headers)).status).toBe(200);
  });
});
