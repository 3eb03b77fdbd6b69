import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { chmod, mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from "node:fs/promises";
import { request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { IContainer, IHTTPGetAction, IPodSpec } from "kubernetes-models/v1";
import { CLI, type CommandResult, cleanEnvironment, runCommand } from "./command.js";
import { eventually } from "./eventually.js";

/** The files in each ConfigMap and Secret, keyed by the resource's name. */
export type ClusterFiles = Map<string, Readonly<Record<string, string>>>;

export interface PodOptions {
  readonly name: string;
  readonly spec: IPodSpec;
  readonly files: ClusterFiles;
  /** Maps each address in the manifest to the local address that replaces it. */
  readonly addresses: Readonly<Record<string, string>>;
  readonly ports: Readonly<Record<string, number>>;
}

/**
 * Runs a pod's containers as local processes, with their commands, environment, mounted files and permissions. Paths
 * such as `/data` are replaced with test directories.
 */
export class Pod {
  readonly #options: PodOptions;
  readonly #root: string;
  #containers: ChildProcess[] = [];
  output = "";

  private constructor(options: PodOptions, root: string) {
    this.#options = options;
    this.#root = root;
  }

  static async create(options: PodOptions): Promise<Pod> {
    const root = await mkdtemp(join(tmpdir(), "concordat-pod-"));
    await mkdir(join(root, "bin"));
    await writeFile(join(root, "bin/concordat"), `#!/bin/sh\nexec "${process.execPath}" "${CLI}" "$@"\n`, {
      mode: 0o755,
    });
    await mkdir(join(root, "volumes"));
    return new Pod(options, root);
  }

  /** Mounts the volumes, runs the init containers in order, and starts the main containers. */
  async start(): Promise<void> {
    await this.mountFiles();
    await openToGroup(this.#volume("data"));
    const { initContainers = [], containers } = this.#options.spec;
    for (const container of initContainers) {
      const child = this.#run(container);
      this.#containers = [child];
      const [exitCode] = await once(child, "close");
      if (exitCode !== 0)
        throw new Error(`${container.name} of ${this.#options.name} exited with ${exitCode}: ${this.output}`);
    }
    this.#containers = containers.map((container) => this.#run(container));
  }

  /** Writes the current ConfigMaps and Secrets to their volumes, as the kubelet does periodically. */
  async mountFiles(): Promise<void> {
    for (const { name, configMap, secret } of this.#options.spec.volumes ?? []) {
      const source = configMap?.name ?? secret?.secretName ?? "";
      const files = this.#options.files.get(source);
      if (files === undefined && !secret?.optional)
        throw new Error(`The ConfigMap or Secret ${source} does not exist.`);
      const mode = configMap?.defaultMode ?? secret?.defaultMode ?? 0o644;
      await rm(this.#volume(name), { recursive: true, force: true });
      await mkdir(this.#volume(name));
      for (const [file, text] of Object.entries(files ?? {}))
        await writeFile(join(this.#volume(name), file), this.#here(text), { mode });
    }
    await mkdir(this.#volume("data"), { recursive: true });
  }

  /** Runs a `concordat` command in the pod, like `kubectl exec`. */
  exec(...args: string[]): Promise<CommandResult> {
    const [container] = this.#options.spec.containers as [IContainer];
    return runCommand(args, { cwd: this.#volume("data"), environment: this.#variables(container) });
  }

  /** Returns whether a probe of the main container succeeds. */
  probe(kind: "startupProbe" | "livenessProbe" | "readinessProbe"): Promise<boolean> {
    const [container] = this.#options.spec.containers as [IContainer];
    const get = container[kind]?.httpGet;
    if (get === undefined) throw new Error(`The container has no HTTP ${kind}.`);
    return isAnswered(get, this.#options.ports[String(get.port)] ?? 0);
  }

  async ready(): Promise<void> {
    for (const kind of ["startupProbe", "readinessProbe", "livenessProbe"] as const)
      await eventually(
        () => this.probe(kind),
        (succeeds) => succeeds,
      );
  }

  /** Sends SIGTERM, as Kubernetes does for a restart or a new version. */
  async stop(signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    const running = this.#containers.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    await Promise.all(
      running.map(async (child) => {
        signalAll(child, signal);
        await once(child, "close");
      }),
    );
  }

  /** Terminates the pod as Kubernetes does, by running the preStop hook and then sending SIGTERM. */
  async terminate(): Promise<void> {
    const [container] = this.#options.spec.containers as [IContainer];
    const [program = "true", ...args] = container.lifecycle?.preStop?.exec?.command ?? [];
    await once(spawn(program, args, { stdio: "ignore" }), "close");
    await this.stop();
  }

  /** Returns the local port for a named container port. */
  portOf(name: string): number {
    return this.#options.ports[name] ?? 0;
  }

  readFile(volume: string, name: string): Promise<string> {
    return readFile(join(this.#volume(volume), name), "utf8");
  }

  /** Simulates the loss of the pod's volume. */
  async loseVolume(): Promise<void> {
    await rm(this.#volume("data"), { recursive: true });
  }

  async remove(): Promise<void> {
    await this.stop();
    await rm(this.#root, { recursive: true, force: true });
  }

  #run(container: IContainer): ChildProcess {
    // Without a command, use the image's entry point.
    const words = [...(container.command ?? ["concordat"]), ...(container.args ?? [])].map((word) => this.#here(word));
    // Skip tini, because the process is not PID 1 here.
    const [command = "", ...args] = words[0] === "tini" ? words.slice(words.indexOf("--") + 1) : words;
    const child = spawn(command, args, {
      cwd: this.#volume("data"),
      env: this.#environment(container),
      stdio: ["ignore", "pipe", "pipe"],
      // Use a process group, because stopping a container stops all of its processes.
      detached: true,
    });
    started.add(child);
    child.once("close", () => started.delete(child));
    for (const stream of [child.stdout, child.stderr])
      stream.on("data", (text) => {
        this.output += text;
      });
    return child;
  }

  #environment(container: IContainer): NodeJS.ProcessEnv {
    const all = cleanEnvironment(this.#variables(container));
    return { ...all, PATH: `${join(this.#root, "bin")}:${all.PATH}` };
  }

  #variables({ env = [] }: IContainer): Readonly<Record<string, string>> {
    const variables = env.map(({ name, value, valueFrom }) => {
      const isName = valueFrom?.fieldRef?.fieldPath === "metadata.name";
      return [name, isName ? this.#options.name : this.#here(value ?? "")];
    });
    return Object.fromEntries(variables);
  }

  #volume(name: string): string {
    return join(this.#root, "volumes", name);
  }

  /** Replaces the manifest's paths and addresses with local ones. */
  #here(text: string): string {
    const mounts = [...(this.#options.spec.initContainers ?? []), ...this.#options.spec.containers].flatMap(
      ({ volumeMounts = [] }) => volumeMounts,
    );
    const withPaths = mounts.reduce(
      (all, { name, mountPath }) =>
        all.replaceAll(new RegExp(`(?<![\\w/.-])${mountPath}(?![\\w-])`, "g"), this.#volume(name)),
      text,
    );
    return Object.entries(this.#options.addresses).reduce(
      (all, [there, here]) => all.replaceAll(there, here),
      withPaths,
    );
  }
}

const started = new Set<ChildProcess>();
process.once("exit", () => {
  for (const child of started) signalAll(child, "SIGKILL");
});

const signalAll = ({ pid }: ChildProcess, signal: NodeJS.Signals): void => {
  try {
    if (pid !== undefined) process.kill(-pid, signal);
  } catch {
    // All processes have already exited.
  }
};

/** Gives the group access to all files, as `fsGroup` does at each mount. */
const openToGroup = async (path: string): Promise<void> => {
  const { mode } = await stat(path);
  const isDirectory = (mode & 0o170000) === 0o040000;
  await chmod(path, (mode & 0o7777) | (isDirectory ? 0o2770 : 0o660));
  if (isDirectory) for (const name of await readdir(path)) await openToGroup(join(path, name));
};

/** Runs an HTTP probe. Like the kubelet, it does not verify the certificate. */
const isAnswered = ({ path = "/", httpHeaders = [] }: IHTTPGetAction, port: number): Promise<boolean> =>
  new Promise((resolve) => {
    const headers = Object.fromEntries(httpHeaders.map(({ name, value }) => [name, value]));
    request({ host: "127.0.0.1", port, path, headers, rejectUnauthorized: false, agent: false }, (response) => {
      response.resume();
      resolve((response.statusCode ?? 500) < 400);
    })
      .once("error", () => resolve(false))
      .end();
  });
