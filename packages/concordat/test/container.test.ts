import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { freePort } from "../../../apps/node/test/testing/free-port.js";
import { buildImage, type ContainerImage } from "./testing/container-image.js";
import { TARBALLS } from "./testing/pack.js";

/** A command prefix that runs the command in its own PID namespace, as in a container. */
const OWN_PROCESS_IDS = ["unshare", "--pid", "--fork", "--mount-proc", "--kill-child"];
const isRoot = process.getuid?.() === 0;
const canBeContainer =
  isRoot &&
  spawnSync("unshare", [...OWN_PROCESS_IDS.slice(1), "setpriv", "--reuid=1000", "tini", "--version"]).status === 0;
if (!canBeContainer) {
  const message = "Cannot test the container image, which requires root, unshare, setpriv and tini.";
  if (process.env.CI === "true") throw new Error(message);
  process.stderr.write(`${message}\n`);
}

describe.runIf(canBeContainer)("the container image", () => {
  let folder = "";
  let image: ContainerImage;
  const running = new Set<ChildProcess>();

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "concordat-container-"));
    await chmod(folder, 0o755);
    const containerfile = await readFile(new URL("../../../packaging/Containerfile", import.meta.url), "utf8");
    image = buildImage(containerfile, { "tarballs/": TARBALLS }, folder);
    const port = await freePort();
    const origin = "repl://localhost";
    const { status, stderr } = await run(
      "init",
      "-c",
      image.here("/data/server.toml"),
      "--origin",
      `${origin}:${port}`,
    );
    expect(status, stderr).toBe(0);
  });
  afterAll(async () => {
    for (const child of running) child.kill("SIGKILL");
    await rm(folder, { recursive: true, force: true });
  });

  /** Starts a container, like `docker run`. */
  const start = (...command: readonly string[]): ChildProcess => startIn([], ...command);
  const startIn = (mounted: readonly string[], ...command: readonly string[]): ChildProcess => {
    expect(image.user).toBe("node");
    const user = ["setpriv", "--reuid=1000", "--regid=1000", "--clear-groups"];
    const [program = "", ...args] = [...OWN_PROCESS_IDS, ...mounted, ...user, ...image.entryPoint, ...command];
    const child = spawn(program, args, { cwd: image.volume, env: environment(), stdio: ["ignore", "pipe", "pipe"] });
    running.add(child);
    child.once("close", () => running.delete(child));
    return child;
  };
  const environment = (): NodeJS.ProcessEnv => ({
    PATH: `${image.here("/usr/local/bin")}:${process.env.PATH}`,
    HOME: "/nonexistent",
  });
  const run = (...command: string[]) => runIn([], ...command);
  const runIn = async (mounted: readonly string[], ...command: string[]) => {
    const child = startIn(mounted, ...command);
    let stderr = "";
    child.stderr?.on("data", (text) => {
      stderr += text;
    });
    const [status] = await once(child, "close");
    return { status: status as number | null, stderr };
  };
  const isHealthy = (): boolean =>
    spawnSync("sh", ["-c", image.healthCheck], { env: environment(), uid: 1000, gid: 1000 }).status === 0;
  /** Waits until the container's PID 1 runs the image's entry point, and returns its process ID on the host. */
  const firstProcess = (container: ChildProcess): Promise<number> =>
    vi.waitFor(
      () => {
        const [first = ""] = readFileSync(`/proc/${container.pid}/task/${container.pid}/children`, "utf8").split(" ");
        expect(readFileSync(`/proc/${first}/comm`, "utf8")).not.toMatch(/^(?:unshare|setpriv|sh|mount)$/m);
        return Number(first);
      },
      { interval: 5 },
    );
  /** Stops a container, like `docker stop`. */
  const stop = async (container: ChildProcess): Promise<void> => {
    process.kill(await firstProcess(container), image.stopSignal as NodeJS.Signals);
  };

  it("the container runs unprivileged, reports healthy, locks its volume against a second container, and stops cleanly", async () => {
    const container = start(...image.command);
    await vi.waitFor(() => expect(isHealthy()).toBe(true), { interval: 100 });
    const second = await run(...image.command);
    expect(second.status).not.toBe(0);
    expect(second.stderr).toMatch(/another (?:process|daemon|program|node)|already/);
    const ended = once(container, "close");
    await stop(container);
    expect((await ended)[0]).toBe(0);
    expect(isHealthy()).toBe(false);
  });

  it("the container runs with a read-only root file system and world-readable mounted secrets", async () => {
    const secrets = join(folder, "secrets");
    const config = image.here("/data/read-only.toml");
    await mkdir(secrets);
    const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "tls.key"];
    const names = ["-subj", "/CN=node", "-addext", "subjectAltName=DNS:localhost"];
    execFileSync("openssl", ["req", "-x509", ...key, "-out", "tls.crt", "-days", "2", ...names], {
      cwd: secrets,
      stdio: "ignore",
    });
    for (const name of ["tls.key", "tls.crt"]) await chmod(join(secrets, name), 0o444);
    const api = `[api]\ntls_cert = "${secrets}/tls.crt"\ntls_key = "${secrets}/tls.key"\n`;
    await writeFile(config, `db_path = "./read-only"\nbindaddress = "127.0.0.1:0"\n${api}`);

    // Simulate `docker run --read-only`, where only the volume is writable.
    const mounts = `mount --bind "$0" "$0" && mount -o remount,bind,ro / && exec "$@"`;
    const readOnly = ["sh", "-c", mounts, image.volume];
    const container = startIn(readOnly, "server", "-c", config);
    const [ready] = await once(container.stdout as NodeJS.ReadableStream, "data");
    expect(String(ready)).toMatch(/^ready .*api=/);
    const put = await runIn(readOnly, "entry", "put", '{"title": "hello"}', "-c", config);
    expect(put.status, put.stderr).toBe(0);
    const ended = once(container, "close");
    await stop(container);
    expect((await ended)[0]).toBe(0);
  });

  it("the container exits when it is stopped at any point during startup", async () => {
    for (let delayMs = 10; delayMs < 1_500; delayMs += 120) {
      const container = start(...image.command);
      const ended = once(container, "close");
      // The kernel drops a signal for PID 1 until tini handles signals, which it does before it starts its child.
      const init = await firstProcess(container);
      await vi.waitFor(() => expect(readFileSync(`/proc/${init}/task/${init}/children`, "utf8")).not.toBe(""), {
        interval: 5,
      });
      await sleep(delayMs);
      await stop(container);
      await ended;
    }
  });
});
