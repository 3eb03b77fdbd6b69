import { randomUUID } from "node:crypto";
import { appendFile, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { NodeStatus } from "@concordat/daemon";
import { initializeNode } from "@concordat/daemon/setup";
import type { EntryJson } from "@concordat/http-api/json";
import type { VerifyReport } from "@concordat/replica";
import * as v from "valibot";
import { afterAll } from "vitest";
import type { MovableClock } from "./clock-shift.js";
import { CLI, type CommandResult, runCommand } from "./command.js";
import { DaemonHere, DaemonProcess } from "./daemon.js";
import { eventually } from "./eventually.js";
import { freePort } from "./free-port.js";
import { fetchOnce } from "./http.js";

export interface PartnerSettings {
  readonly type?: "mutual-pull" | "pull" | "allow-pull";
  readonly automaticRefresh?: boolean;
  /** A certificate to pin instead of the partner's real one. */
  readonly certificate?: string;
  readonly origin?: string;
}

const CERTIFICATE_KEYS = {
  "mutual-pull": "partner_cert",
  pull: "supplier_cert",
  "allow-pull": "consumer_cert",
} as const;

/**
 * Runs this test file's nodes as separate processes, for tests that kill, signal or inspect them. By default, a node
 * runs in the test's process, unless it needs a launcher, an environment or another version.
 */
export const useProcesses = (): void => {
  areProcesses = true;
  afterAll(() => {
    areProcesses = false;
  });
};

let areProcesses = false;

/**
 * Prepares the nodes for tests that run printed commands. Each node in this test file gets a directory name with a
 * space and an apostrophe, and a schema with unique values and references.
 */
export const useOddFolders = (): void => {
  folder = "concordat's test ";
  afterAll(() => {
    folder = FOLDER;
  });
};

const RULES = `
[attributes.serial]
unique = true
index = true
[attributes.sibling]
reference = true
`;
const FOLDER = "concordat-test-";
let folder = FOLDER;

/**
 * Validates every status against its schema until the returned function is called. The schema is slow to load, so call
 * this function (in `beforeAll`) only in test files that exercise many node states.
 */
export const checkStatusShape = async (): Promise<() => void> => {
  const { nodeStatusShape } = await import("@concordat/http-api/testing");
  checkStatus = (status) => v.assert(nodeStatusShape, status);
  return () => {
    checkStatus = acceptStatus;
  };
};

const acceptStatus = (_status: NodeStatus): void => undefined;
let checkStatus = acceptStatus;

export class TestNode {
  readonly origin: string;
  /** A command prefix that starts the daemon as a separate process. */
  launcher: readonly string[] = [];
  /** A command prefix that runs the daemon and all of the node's commands on a simulated machine. */
  machine: readonly string[] = [];
  /** The path to the `concordat` script, which may belong to another version. */
  program = CLI;
  /** The node's own clock, if it runs in this process. */
  clock: MovableClock | undefined;
  /** Whether the node runs as a separate process. */
  isProcess = areProcesses;
  #daemon: DaemonProcess | DaemonHere | undefined;
  /** The UUID of the most recently created entry. */
  #last: string | undefined;

  private constructor(
    readonly directory: string,
    readonly port: number,
    origin = `repl://localhost:${port}`,
  ) {
    this.origin = origin;
  }

  static async create(): Promise<TestNode> {
    const node = new TestNode(await mkdtemp(join(tmpdir(), folder)), await freePort());
    await initializeNode(node.configFile, { origin: node.origin });
    if (folder !== FOLDER) await node.editConfig((text) => text + RULES);
    return node;
  }

  /** Creates an empty directory for an outbound-only node that is about to join. */
  static async caller(name: string): Promise<TestNode> {
    return new TestNode(await mkdtemp(join(tmpdir(), folder)), 0, name);
  }

  /** Wraps an existing node directory whose configuration uses this port. */
  static inDirectory(directory: string, port: number, origin?: string): TestNode {
    return new TestNode(directory, port, origin);
  }

  get configFile(): string {
    return join(this.directory, "server.toml");
  }

  get socketPath(): string {
    return join(this.directory, "data/concordat.sock");
  }

  /** The daemon's exit status and last log lines, if it was started. */
  get lastWords(): string | undefined {
    return this.#daemon?.lastWords;
  }

  get daemon(): DaemonProcess | DaemonHere {
    if (this.#daemon === undefined) throw new Error("The node has not been started.");
    return this.#daemon;
  }

  get process(): DaemonProcess {
    if (this.daemon instanceof DaemonProcess) return this.daemon;
    throw new Error("The node runs in the test's process. Call useProcesses() or set isProcess.");
  }

  run(...args: string[]): Promise<CommandResult> {
    return runCommand(args, { cwd: this.directory, program: this.program, machine: this.machine });
  }

  runWith(stdin: string | Uint8Array, ...args: string[]): Promise<CommandResult> {
    return runCommand(args, { cwd: this.directory, stdin, program: this.program });
  }

  /** Runs a command with `--json` and returns the parsed output. Throws if the command fails. */
  async json<T>(...args: string[]): Promise<T> {
    const { exitCode, stdout, stderr } = await this.run(...args, "--json");
    if (exitCode !== 0) throw new Error(`${args.join(" ")} exited with ${exitCode}:\n${stderr}`);
    return JSON.parse(stdout) as T;
  }

  config(): Promise<string> {
    return readFile(this.configFile, "utf8");
  }

  writeConfig(text: string): Promise<void> {
    return writeFile(this.configFile, text);
  }

  async editConfig(edit: (text: string) => string): Promise<void> {
    await this.writeConfig(edit(await this.config()));
  }

  addReplicationLines(lines: string): Promise<void> {
    return this.editConfig((text) => text.replace("[replication]\n", `[replication]\n${lines}`));
  }

  async certificate(): Promise<string> {
    const pem = await readFile(join(this.directory, "data/identity.pem"), "utf8");
    const [, base64 = ""] = /-BEGIN CERTIFICATE-+([^-]+)/.exec(pem) ?? [];
    return base64.replaceAll("\n", "");
  }

  /** Adds a partner section to the configuration, as the deployment guide describes. */
  async addPartner(partner: TestNode, settings: PartnerSettings = {}): Promise<void> {
    const { type = "mutual-pull", automaticRefresh, origin = partner.origin } = settings;
    const certificate = settings.certificate ?? (await partner.certificate());
    const lines = [
      "",
      `[replication."${origin}"]`,
      `type = "${type}"`,
      `${CERTIFICATE_KEYS[type]} = "${certificate}"`,
      ...(automaticRefresh === undefined ? [] : [`automatic_refresh = ${automaticRefresh}`]),
      "",
    ];
    await appendFile(this.configFile, lines.join("\n"));
  }

  /** Starts the daemon, and resolves when it is ready. */
  async start(environment?: Readonly<Record<string, string>>): Promise<void> {
    const launcher = [...this.machine, ...this.launcher];
    if (this.isProcess || environment || launcher.length > 0 || this.program !== CLI) {
      this.#daemon = new DaemonProcess(this.directory, [], environment, launcher, this.program);
      await this.#daemon.ready();
    } else {
      const daemon = new DaemonHere();
      this.#daemon = daemon;
      const start = () => daemon.start(this.configFile);
      await (this.clock?.run(start) ?? start());
    }
  }

  async stop(signal?: NodeJS.Signals): Promise<number | null> {
    const exitCode = await (signal ? this.process.stop(signal) : this.daemon.stop());
    this.#daemon = undefined;
    return exitCode;
  }

  /** Removes the database of a stopped node, but keeps the node's certificate. */
  async loseDatabase(): Promise<void> {
    const directory = join(this.directory, "data");
    for (const name of await readdir(directory))
      if (/^(db-|CURRENT)/.test(name)) await rm(join(directory, name), { recursive: true });
  }

  async restart(): Promise<void> {
    await this.stop();
    await this.start();
  }

  // The methods below use the admin socket directly, which is faster than running commands.

  async status(): Promise<NodeStatus> {
    const status = await this.ask<NodeStatus>("GET", "/v1/status");
    // In every state that a test produces, the status must match the OpenAPI document.
    if (this.program === CLI) checkStatus(status);
    return status;
  }

  async pause({ origin }: { readonly origin: string }): Promise<void> {
    await this.ask("POST", "/v1/admin/pause", { origin });
  }

  async resume({ origin }: { readonly origin: string }): Promise<void> {
    await this.ask("POST", "/v1/admin/resume", { origin });
  }

  async reload(): Promise<void> {
    const { kind } = await this.ask<{ kind: string }>("POST", "/v1/admin/reload");
    if (kind !== "reloaded") throw new Error(`Reloading ${this.origin} failed: ${kind}`);
  }

  async linkIs(partner: { readonly origin: string }, state: string): Promise<NodeStatus> {
    const stateOf = (status: NodeStatus) => status.partners.find(({ origin }) => origin === partner.origin)?.state;
    return eventually(
      () => this.status(),
      (status) => stateOf(status) === state,
    );
  }

  /** Creates an entry and returns its UUID. */
  async put(attributes: object): Promise<string> {
    const ruled = folder !== FOLDER && { serial: randomUUID(), ...(this.#last && { sibling: this.#last }) };
    const { uuid } = await this.ask<EntryJson>("POST", "/v1/entries", { attributes: { ...attributes, ...ruled } });
    this.#last = uuid;
    return uuid;
  }

  async patch(uuid: string, attributes: object): Promise<void> {
    await this.ask("PATCH", `/v1/entries/${uuid}`, { attributes });
  }

  async remove(uuid: string): Promise<void> {
    await this.ask("DELETE", `/v1/entries/${uuid}`);
  }

  entry(uuid: string): Promise<EntryJson> {
    return this.ask("GET", `/v1/entries/${uuid}`);
  }

  /** Returns whether the entry exists and is not deleted. */
  async has(uuid: string): Promise<boolean> {
    const { status } = await fetchOnce({ socketPath: this.socketPath, path: `/v1/entries/${uuid}` });
    if (![200, 404, 410].includes(status)) throw new Error(`${this.origin} responded with status ${status}.`);
    return status === 200;
  }

  verify(): Promise<VerifyReport> {
    return this.ask("POST", "/v1/admin/verify");
  }

  async digest(): Promise<string> {
    return (await this.ask<{ sha256: string }>("GET", "/v1/admin/digest")).sha256;
  }

  async export(): Promise<string> {
    return (await fetchOnce({ socketPath: this.socketPath, path: "/v1/admin/export" })).body;
  }

  /** Refreshes the node from its only partner, and discards local changes. */
  async refresh(): Promise<void> {
    const { socketPath } = this;
    const body = JSON.stringify({ discardLocalChanges: true });
    const headers = { "content-type": "application/json" };
    const answer = await fetchOnce({ socketPath, method: "POST", path: "/v1/admin/refresh", headers, body });
    if (!answer.body.includes('"kind":"refreshed"'))
      throw new Error(`${this.origin} was not refreshed: ${answer.body}`);
  }

  /** Sends a request to the admin socket and returns the parsed response. Throws if the request fails. */
  async ask<T>(method: string, path: string, body?: object): Promise<T> {
    const content = body && { body: JSON.stringify(body), headers: { "content-type": "application/json" } };
    const answer = await fetchOnce({ socketPath: this.socketPath, method, path, ...content });
    if (answer.status >= 300)
      throw new Error(`${method} ${path} on ${this.origin} failed with status ${answer.status}: ${answer.body}`);
    return (answer.body === "" ? undefined : JSON.parse(answer.body)) as T;
  }

  /** Stops the daemon and removes the directory. It is safe to call this twice. */
  async destroy(): Promise<void> {
    if (this.#daemon instanceof DaemonProcess) await this.stop("SIGKILL");
    else if (this.#daemon !== undefined) await this.stop();
    await rm(this.directory, { recursive: true, force: true });
  }
}

/** Waits until all nodes have the same data, and verifies each database. */
export const converge = async (...nodes: readonly TestNode[]): Promise<void> => {
  await eventually(
    () => Promise.all(nodes.map((node) => node.digest())),
    (digests) => new Set(digests).size === 1,
  );
  for (const node of nodes) {
    const { problems } = await node.verify();
    if (problems.length > 0) throw new Error(`Verification of ${node.origin} found problems:\n${problems.join("\n")}`);
  }
};
