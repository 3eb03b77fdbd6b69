import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { Agent, request } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { StatefulSet } from "kubernetes-models/apps/v1";
import { PodDisruptionBudget } from "kubernetes-models/policy/v1";
import { ConfigMap, type IContainer, Service } from "kubernetes-models/v1";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { eventually } from "../testing/eventually.js";
import { freePort } from "../testing/free-port.js";
import { type ClusterFiles, Pod } from "../testing/pod.js";

const MANIFEST = new URL("../../../../packaging/kubernetes/concordat.yaml", import.meta.url);
const PACKAGE = fileURLToPath(new URL("../..", import.meta.url));
const KINDS = { ConfigMap, Service, PodDisruptionBudget, StatefulSet } as const;

interface Resource {
  readonly kind: keyof typeof KINDS;
  readonly metadata: { readonly name: string };
}

const text = await readFile(MANIFEST, "utf8");
const resources = parseAllDocuments(text).map((document) => document.toJS() as Resource);
const found = <K extends keyof typeof KINDS>(kind: K, name = "concordat"): InstanceType<(typeof KINDS)[K]> => {
  const resource = resources.find((one) => one.kind === kind && one.metadata.name === name);
  if (resource === undefined) throw new Error(`there is no ${kind} ${name}`);
  return new KINDS[kind](resource as never) as InstanceType<(typeof KINDS)[K]>;
};
const set = found("StatefulSet");
const spec = set.spec?.template.spec;
if (spec === undefined) throw new Error("the manifest runs nothing");

describe("the Kubernetes manifest", () => {
  it.each(resources.map((resource) => [`${resource.kind} ${resource.metadata.name}`, resource]))(
    "%s is valid according to the Kubernetes schema",
    (_, resource) => {
      const { kind } = resource as Resource;
      new KINDS[kind](resource as never).validate();
    },
  );

  it("the manifest has no unknown fields", () => {
    const folder = mkdtempSync(join(PACKAGE, "test/.manifest-"));
    try {
      const lines = resources.map(
        (resource, index) => `export const _${index}: I${resource.kind} = ${JSON.stringify(resource)};`,
      );
      const file = join(folder, "manifest.ts");
      writeFileSync(
        file,
        [
          'import type { IStatefulSet } from "kubernetes-models/apps/v1";',
          'import type { IPodDisruptionBudget } from "kubernetes-models/policy/v1";',
          'import type { IConfigMap, IService } from "kubernetes-models/v1";',
          ...lines,
        ].join("\n"),
      );
      const options = [
        "--ignoreConfig",
        "--noEmit",
        "--strict",
        "--skipLibCheck",
        "--module",
        "nodenext",
        "--types",
        "node",
      ];
      const compiler = join(PACKAGE, "../../node_modules/typescript/bin/tsc");
      const { stdout } = spawnSync(process.execPath, [compiler, ...options, file], { encoding: "utf8" });
      expect(stdout).toBe("");
    } finally {
      rmSync(folder, { recursive: true });
    }
  });

  it("every name that the manifest references is defined in the manifest", () => {
    const labels = set.spec?.template.metadata?.labels;
    const selectors = [
      set.spec?.selector.matchLabels,
      found("Service").spec?.selector,
      found("Service", "concordat-api").spec?.selector,
      found("PodDisruptionBudget").spec?.selector?.matchLabels,
    ];
    for (const selector of selectors) expect(labels).toMatchObject(selector ?? { missing: true });
    expect(found("Service").spec).toMatchObject({ clusterIP: "None", publishNotReadyAddresses: true });
    expect(set.spec?.serviceName).toBe("concordat");
    const volumes = [
      ...(spec.volumes ?? []).map(({ name }) => name),
      ...(set.spec?.volumeClaimTemplates ?? []).map(({ metadata }) => metadata?.name),
    ];
    const containers: readonly IContainer[] = [...(spec.initContainers ?? []), ...spec.containers];
    for (const { volumeMounts = [] } of containers)
      for (const { name } of volumeMounts) expect(volumes).toContain(name);
  });
});

/** Writes an entry and returns the HTTP status. */
const write = (port: number, token: string, agent: Agent): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
    const options = { host: "127.0.0.1", port, method: "POST", path: "/v1/entries", agent, headers };
    const sent = request(options, (answer) => answer.resume().once("end", () => resolve(answer.statusCode)));
    sent.once("error", reject).end('{"attributes": {"kind": "load"}}');
  });

describe("a three-node cluster from the manifest", () => {
  const files: ClusterFiles = new Map();
  const pods: Pod[] = [];
  let directory = "";

  const nameOf = (index: number): string => `concordat-${index}`;
  const ready = () => Promise.all(pods.map((pod) => pod.ready()));
  const token = async (from: Pod): Promise<string> => {
    const { stdout, stderr } = await from.exec("invite");
    expect(stdout, stderr).toMatch(/^cj1_/);
    return stdout;
  };
  /** Replaces the secret, as `kubectl create secret … | kubectl replace` does. */
  const setTokens = async (tokens: Readonly<Record<string, string>>): Promise<void> => {
    files.set("concordat-tokens", tokens);
    await Promise.all(pods.map((pod) => pod.mountFiles()));
  };
  const titlesOf = async (pod: Pod): Promise<readonly string[]> => {
    const { stdout } = await pod.exec("export");
    return [...stdout.matchAll(/"title":"([^"]*)"/g)].map(([, title = ""]) => title).sort();
  };
  const expectEverywhere = async (...titles: string[]): Promise<void> => {
    for (const pod of pods)
      await eventually(
        () => titlesOf(pod),
        (all) => all.join() === titles.join(),
      );
  };

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), "concordat-cluster-"));
    const names = ["-subj", "/CN=concordat", "-addext", "subjectAltName=DNS:concordat-api"];
    const key = ["-newkey", "rsa:2048", "-nodes", "-keyout", "tls.key", "-out", "tls.crt"];
    execFileSync("openssl", ["req", "-x509", ...key, ...names], { cwd: directory, stdio: "ignore" });
    files.set("concordat", found("ConfigMap").data ?? {});
    files.set("concordat-tls", {
      "tls.crt": await readFile(join(directory, "tls.crt"), "utf8"),
      "tls.key": await readFile(join(directory, "tls.key"), "utf8"),
    });
    for (let index = 0; index < (set.spec?.replicas ?? 0); index += 1) {
      const replication = await freePort();
      const api = await freePort();
      const addresses = {
        "@POD@.concordat:8444": `localhost:${replication}`,
        "0.0.0.0:8444": `127.0.0.1:${replication}`,
        "0.0.0.0:8443": `127.0.0.1:${api}`,
      };
      pods.push(await Pod.create({ name: nameOf(index), spec, files, addresses, ports: { api } }));
    }
  });
  afterAll(async () => {
    await Promise.all(pods.map((pod) => pod.remove()));
    await rm(directory, { recursive: true });
  });

  it("the pods start together, join with their tokens, and converge", async () => {
    const [first, second, third] = pods as [Pod, Pod, Pod];
    files.set("concordat-tokens", { [nameOf(0)]: "first" });
    const started = Promise.all(pods.map((pod) => pod.start()));
    await first.ready();
    expect(await second.probe("readinessProbe")).toBe(false);
    await setTokens({ [nameOf(1)]: await token(first), [nameOf(2)]: await token(first) });
    await started;
    await ready();
    for (const pod of pods) await pod.exec("entry", "put", JSON.stringify({ title: String(pods.indexOf(pod)) }));
    await expectEverywhere("0", "1", "2");
    expect(third.output).toContain("Waiting for its token");
    const [, origin = ""] = /^origin = "(.*)"$/m.exec(await second.readFile("data", "server.toml")) ?? [];
    expect(await first.exec("members", "promote", origin)).toMatchObject({ exitCode: 0 });
  });

  it("no requests are rejected during a rolling restart under load", async () => {
    /** The pods to which the service routes clients. A change takes a second to propagate. */
    const endpoints = new Set(pods);
    const created = await (pods[0] as Pod).exec("token", "create", "shop", "--scope", "write", "--everywhere");
    const [token = ""] = created.stdout.trim().split("\n");
    const refused: string[] = [];
    let answered = 0;
    let isOver = false;
    const client = async (agent: Agent) => {
      for (let turn = 0; !isOver; turn += 1) {
        const pod = [...endpoints][turn % endpoints.size] as Pod;
        const found = await write(pod.portOf("api"), token, agent).catch(String);
        if (found === 201) answered += 1;
        else refused.push(`${pods.indexOf(pod)}: ${found}`);
      }
    };
    const agents = [true, true, false].map((keepAlive) => new Agent({ keepAlive, rejectUnauthorized: false }));
    const clients = agents.map(client);
    for (const pod of pods) {
      const ended = pod.terminate();
      setTimeout(() => endpoints.delete(pod), 1_000);
      await ended;
      await pod.start();
      await pod.ready();
      endpoints.add(pod);
    }
    isOver = true;
    await Promise.all(clients);
    for (const agent of agents) agent.destroy();
    expect(refused).toEqual([]);
    expect(answered).toBeGreaterThan(100);
    const { exitCode } = await (pods[0] as Pod).exec("status");
    expect(exitCode).toBe(0);
  });

  it("the first node rejoins after losing its volume, instead of starting a new cluster", async () => {
    const [first, second, third] = pods as [Pod, Pod, Pod];
    const { [nameOf(1)]: used = "" } = files.get("concordat-tokens") ?? {};
    await setTokens({ [nameOf(0)]: used });
    await Promise.all(pods.map((pod) => pod.stop()));
    await first.loseVolume();
    first.output = "";
    const started = first.start();
    await Promise.all([second.start(), third.start()]);
    await Promise.all([second.ready(), third.ready()]);
    await eventually(
      () => first.output,
      (output) => output.includes("could not join. Retrying"),
    );
    await second.exec("entry", "put", '{"title":"3"}');
    await setTokens({ [nameOf(0)]: await token(second) });
    await started;
    await ready();
    await expectEverywhere("0", "1", "2", "3");
    expect((await first.exec("status")).exitCode).toBe(0);
  });

  it("a pod completes a join that was interrupted twice", async () => {
    const [, second, third] = pods as [Pod, Pod, Pod];
    const invitation = await token(second);
    await third.stop();
    await third.loseVolume();
    await setTokens({ [nameOf(2)]: invitation });
    for (const step of ["✔ Connected", "✔ This node is now a member"]) {
      third.output = "";
      const cut = third.start().catch((error: Error) => error.message);
      await eventually(
        () => third.output,
        (output) => output.includes(step),
      );
      await third.stop("SIGKILL");
      expect(await cut).toContain("exited with null");
    }
    await third.start();
    await ready();
    await expectEverywhere("0", "1", "2", "3");
  });
});
