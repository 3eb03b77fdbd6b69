import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { chmod, stat, writeFile } from "node:fs/promises";
import { request as httpRequest } from "node:http";
import { createServer } from "node:net";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { DaemonProcess } from "../testing/daemon.js";
import { freePort } from "../testing/free-port.js";
import { HeldFile } from "../testing/held-file.js";
import { fetchOnce, openRequest } from "../testing/http.js";
import type { TestNode } from "../testing/node.js";
import { createNode } from "../testing/nodes.js";

/** Creates a node that runs as a separate process. */
const createProcess = async (): Promise<TestNode> => {
  const node = await createNode();
  node.isProcess = true;
  return node;
};

const withApi = async (node: TestNode, address: string): Promise<void> =>
  node.editConfig((text) => `bindaddress = "${address}"\n${text}`);

describe("concordat server", () => {
  it("prints a ready line with its addresses before any other output, and logs JSON with stable event names", async () => {
    const node = await createProcess();
    const apiPort = await freePort();
    await withApi(node, `127.0.0.1:${apiPort}`);
    await node.start();
    expect(await node.process.ready()).toBe(
      `ready replication=127.0.0.1:${node.port} admin=${node.socketPath} api=127.0.0.1:${apiPort}`,
    );
    expect(await node.daemon.logged("server_ready")).toMatchObject({ level: "info", msg: "serving" });
  });

  it("prints the ready line as JSON with --json", async () => {
    const node = await createNode();
    const daemon = new DaemonProcess(node.directory, ["--json"]);
    const line = await daemon.ready();
    expect(JSON.parse(line)).toEqual({
      ready: true,
      replication: `127.0.0.1:${node.port}`,
      admin: node.socketPath,
    });
    expect(await daemon.stop()).toBe(0);
  });

  it("restricts the admin socket and the data directory to their owner", async () => {
    const node = await createNode();
    await node.start();
    expect((await stat(node.socketPath)).mode & 0o777).toBe(0o600);
    expect((await stat(join(node.directory, "data"))).mode & 0o777).toBe(0o700);
  });

  it("warns if other users can access the socket's directory", async () => {
    const node = await createNode();
    await chmod(join(node.directory, "data"), 0o755);
    await node.start();
    expect((await node.daemon.logged("admin_directory_open")).msg).toContain("chmod 700");
  });

  it("warns about an empty server.toml, because the default path may not point to the existing database", async () => {
    const node = await createNode();
    await writeFile(node.configFile, "");
    await node.start();
    expect(await node.daemon.logged("config_empty")).toMatchObject({ file: node.configFile });
  });

  it("refuses to start if other users could replace its socket or key, except in a sticky directory", async () => {
    const node = await createNode();
    await chmod(join(node.directory, "data"), 0o777);
    const { exitCode, stderr } = await node.run("server");
    expect(exitCode).toBe(4);
    expect(stderr).toContain(`chmod o-w ${join(node.directory, "data")}`);
    await chmod(join(node.directory, "data"), 0o1777);
    await node.start();
    expect((await stat(node.socketPath)).mode & 0o777).toBe(0o600);
  });

  it("refuses to start with a key that other users can read, and explains how to fix it", async () => {
    const node = await createNode();
    const key = join(node.directory, "data/identity.pem");
    await chmod(key, 0o644);
    const { exitCode, stderr } = await node.run("server");
    expect(exitCode).toBe(4);
    expect(stderr).toContain(`chmod 600 ${key}`);
  });

  it("removes group access from its key file and logs a warning", async () => {
    const node = await createNode();
    const key = join(node.directory, "data/identity.pem");
    await chmod(join(node.directory, "data"), 0o2770);
    await chmod(key, 0o660);
    expect((await node.run("doctor")).stdout).toContain(`chmod 600 ${key}`);
    await node.start();
    expect(await node.daemon.logged("key_file_open")).toMatchObject({ level: "warn", path: key, closed: true });
    expect((await stat(key)).mode & 0o777).toBe(0o600);
  });

  describe("a signal during startup", () => {
    const ANNOUNCE_EXIT = "--import=data:text/javascript,process.on('exit',()=>console.log('exiting'))";

    const starting = async (node: TestNode) => {
      const file = await HeldFile.create(join(node.directory, "held.toml"));
      const daemon = new DaemonProcess(node.directory, ["-c", file.path], { NODE_OPTIONS: ANNOUNCE_EXIT });
      onTestFinished(() => daemon.signal("SIGKILL"));
      return { file, daemon, reader: await file.isRead() };
    };

    it.each(["SIGTERM", "SIGINT"] as const)(
      "exits immediately on %s while it is reading its configuration",
      async (signal) => {
        const { daemon, reader } = await starting(await createNode());
        daemon.signal(signal);
        // Node.js ends only after the blocked read. Releasing the read any earlier would race with the signal.
        await expect.poll(() => daemon.stdout).toBe("exiting\n");
        await reader.close();
        expect(await daemon.exited()).toBe(0);
      },
    );

    it("reloads the configuration once it is ready if SIGHUP arrived during startup", async () => {
      const node = await createNode();
      const { file, daemon, reader } = await starting(node);
      daemon.signal("SIGHUP");
      const text = await node.config();
      await file.become(`read_only = true\n${text}`);
      await reader.writeFile(text);
      await reader.close();
      await daemon.ready();
      expect((await daemon.logged("config_reloaded")).changed).toEqual(["read_only"]);
      expect(await daemon.stop()).toBe(0);
    });
  });

  it("keeps its data across a restart, and the data passes verification", async () => {
    const node = await createNode();
    await node.start();
    const uuid = await node.put({ title: "kept" });
    const before = await node.digest();
    await node.restart();
    expect(await node.digest()).toBe(before);
    expect(await node.json("entry", "get", uuid)).toMatchObject({ uuid, attributes: { title: "kept" } });
    expect(await node.run("verify")).toMatchObject({
      exitCode: 0,
      stdout: "The database is intact. Checked 1 entry.\n",
    });
  });

  it("refuses to start if a daemon with the same configuration is already running", async () => {
    const node = await createNode();
    await node.start();
    const { exitCode, stdout, stderr } = await node.run("server");
    expect({ exitCode, stdout }).toEqual({ exitCode: 1, stdout: "" });
    expect(stderr).toContain(`A daemon is already listening on ${node.socketPath}`);
    expect((await node.run("status")).exitCode).toBe(0);
  });

  it("refuses to open a database that another daemon has open", async () => {
    const node = await createNode();
    await node.start();
    await node.editConfig((text) => `adminbindpath = "./other.sock"\n${text}`);
    const { exitCode, stderr } = await node.run("server");
    expect(exitCode).toBe(1);
    expect(stderr).toMatch(/^concordat: .*open/);
    expect(stderr).not.toContain("    at ");
  });

  it("does not remove a regular file at the socket path", async () => {
    const node = await createNode();
    await writeFile(node.socketPath, "precious");
    const { exitCode, stderr } = await node.run("server");
    expect(exitCode).toBe(78);
    expect(stderr).toContain("exists but is not a socket");
  });

  it("reports an address that is already in use", async () => {
    const node = await createNode();
    const other = createServer().listen(node.port, "127.0.0.1");
    await once(other, "listening");
    const { exitCode, stderr } = await node.run("server");
    other.close();
    expect(exitCode).toBe(1);
    expect(stderr).toBe(
      `concordat: Cannot listen on 127.0.0.1:${node.port}: the address is already in use.\n  Stop the process that is using it, or choose another address ([replication] bindaddress in server.toml).\n`,
    );
  });

  it("refuses to serve the data API to other machines without a certificate", async () => {
    const node = await createNode();
    await withApi(node, "0.0.0.0:8443");
    const { exitCode, stderr } = await node.run("server");
    expect(exitCode).toBe(78);
    expect(stderr).toContain("add [api] with tls_cert and tls_key, or use 127.0.0.1:8443");
  });

  it("enforces the configured constraints, and reports which imported line violates a constraint", async () => {
    const node = await createNode();
    await node.editConfig((text) => `${text}\n[attributes.name]\nunique = true\nrequired = true\n`);
    await node.start();
    await node.put({ name: "taken" });
    const twice = await node.run("entry", "put", randomUUID(), '{"name": "taken"}');
    expect(twice.exitCode).toBe(1);
    expect(twice.stderr).toContain("must be unique");
    const without = await node.run("entry", "put", randomUUID(), '{"title": "no name"}');
    expect(without.stderr).toContain("is required");
    const file = join(node.directory, "people.ndjson");
    const lines = ["free", "free too"].map((name) => JSON.stringify({ attributes: { name } }));
    const importWith = async (row: object) => {
      await writeFile(file, [...lines, JSON.stringify(row)].join("\n"));
      return node.run("import", file, "--no-update");
    };
    for (const row of [{ uuid: randomUUID(), attributes: { name: "taken" } }, { attributes: { title: "no name" } }]) {
      const { exitCode, stderr } = await importWith(row);
      expect(exitCode).toBe(1);
      expect(stderr).toContain("line 3 was rejected");
    }
    // A row without a UUID is matched to the entry that has the same unique value.
    expect(await importWith({ attributes: { name: "taken" } })).toMatchObject({ exitCode: 0 });
    expect((await node.run("digest")).stdout).toContain("3 entries");
  });

  it("runs without a [replication] section", async () => {
    const node = await createProcess();
    await node.writeConfig("");
    await node.start();
    expect(await node.process.ready()).toBe(`ready admin=${node.socketPath}`);
    await node.put({ title: "alone" });
    expect((await node.run("status")).stdout).toContain("Running without partners, holding 1 entry.");
  });
});

describe("graceful shutdown", () => {
  /** The server sends `100 Continue` in response to this header as soon as it starts handling the request. */
  const CONTINUE = { expect: "100-continue" };

  it("shuts down on `concordat stop`, which returns once the database is closed", async () => {
    const node = await createProcess();
    await node.start();
    await node.put({ title: "kept" });
    expect(await node.json("stop")).toEqual({ stopped: true });
    // Without a daemon, verify opens the database itself.
    expect((await node.run("verify")).exitCode).toBe(0);
    expect(await node.process.exited()).toBe(0);
    expect((await node.run("stop")).stderr).toContain("The daemon is not running");
  });

  it("shutdown completes in-flight requests, rejects new ones, ends change feeds, keeps all writes and exits with 0", async () => {
    const node = await createProcess();
    await node.start();
    const socketPath = node.socketPath;
    const body = JSON.stringify({ attributes: { title: "in flight" } });
    const headers = { "content-type": "application/json", "content-length": String(body.length), ...CONTINUE };
    const { request, answer } = openRequest({ socketPath, method: "POST", path: "/v1/entries", headers });
    request.write(body.slice(0, 10));
    await once(request, "continue");
    const feed = httpRequest({ socketPath, path: "/v1/changes", agent: false }).end();
    const [response] = await once(feed, "response");
    const ended = once(response, "end");
    response.resume();

    node.process.signal("SIGTERM");
    await node.daemon.logged("server_stopping");
    // ECONNRESET happens if the connection is still in the backlog when the listener closes.
    await expect(fetchOnce({ socketPath, path: "/v1/entries" })).rejects.toThrow(/ECONNREFUSED|ENOENT|ECONNRESET/);
    request.end(body.slice(10));
    const { status, body: created } = await answer;
    expect(status).toBe(201);
    await ended;
    expect(await node.process.exited()).toBe(0);

    node.isProcess = false;
    await node.start();
    expect(await node.json("entry", "get", JSON.parse(created).uuid)).toMatchObject({
      attributes: { title: "in flight" },
    });
  });

  it("shutdown fails the readiness check, then completes in-flight requests, and closes the API port last", async () => {
    const node = await createProcess();
    const port = await freePort();
    await node.editConfig((text) => `bindaddress = "127.0.0.1:${port}"\n${text}`);
    await node.start();
    const { token } = await node.json<{ token: string }>("token", "create", "program", "--scope", "write");
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    const body = JSON.stringify({ attributes: { title: "in flight" } });
    const length = { "content-length": String(body.length), ...CONTINUE };
    const path = "/v1/entries";
    const { request, answer } = openRequest({ port, method: "POST", path, headers: { ...headers, ...length } });
    request.write(body.slice(0, 10));
    await once(request, "continue");

    node.process.signal("SIGTERM");
    await node.daemon.logged("server_stopping");
    expect((await fetchOnce({ port, path: "/readyz" })).status).toBe(503);
    const written = await fetchOnce({ port, method: "POST", path, headers, body });
    expect(written).toMatchObject({ status: 201, headers: { connection: "close" } });
    request.end(body.slice(10));
    expect((await answer).status).toBe(201);
    expect(await node.process.exited()).toBe(0);
    await expect(fetchOnce({ port, path: "/readyz" })).rejects.toThrow(/ECONNREFUSED/);
  });

  it("exits immediately on a second signal during shutdown", async () => {
    const node = await createProcess();
    await node.start();
    const headers = { "content-type": "application/json", "content-length": "100", ...CONTINUE };
    const { request, answer } = openRequest({
      socketPath: node.socketPath,
      method: "POST",
      path: "/v1/entries",
      headers,
    });
    request.write("{");
    answer.catch(() => {});
    await once(request, "continue");
    node.process.signal("SIGTERM");
    await node.daemon.logged("server_stopping");
    node.process.signal("SIGTERM");
    expect(await node.process.exited()).toBe(1);
    expect(node.daemon.log().at(-1)).toMatchObject({ event: "server_killed" });
  });
});
