import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { cityLines } from "./cities.js";
import { CLI, DemoNode } from "./demo-node.js";
import { count, mebibytes, seconds, shellCommand, story } from "./story.js";

/** The optional first argument limits the number of cities to import. */
const citiesMax = process.argv[2] === undefined ? undefined : Number(process.argv[2]);

/**
 * Starts a node, joins a second node with a token, and adds a third as the deployment guide describes. All printed
 * numbers are measured in this run.
 */
const tell = async (a: DemoNode, b: DemoNode, c: DemoNode): Promise<void> => {
  story.step("Start node A, which generates its own certificate");
  await a.reservePort(8444);
  await initialize(a);
  await start(a);
  await importCities(a);
  await joinWithToken(a, b);
  await writeOnBothSides(a, b);
  await exchangeCertificates(a, c);
  await showMismatch(c);
  await refresh(c);
  await compare([a, b, c]);
};

/** Formats a command for one node. */
const commandOn = (node: DemoNode, ...args: string[]): string =>
  shellCommand("concordat", ...args, "-c", node.configFile);

const initialize = async (node: DemoNode): Promise<void> => {
  story.command(`concordat init --origin ${node.origin}`);
  await node.init();
};

const start = async (node: DemoNode): Promise<void> => {
  story.command(commandOn(node, "server"));
  story.good(await node.start());
};

const joinWithToken = async (a: DemoNode, b: DemoNode): Promise<void> => {
  story.step("Join node B with an invitation token, without editing any file");
  await b.reservePort(8445);
  story.command(commandOn(a, "invite"));
  const token = (await a.succeed("invite")).stdout.trim();
  story.command(`concordat join ${token.slice(0, 12)}… --origin ${b.origin}`);
  const started = performance.now();
  await b.join(token);
  story.good(`Joined in ${seconds(performance.now() - started)}`);
  await start(b);
};

const exchangeCertificates = async (a: DemoNode, c: DemoNode): Promise<void> => {
  story.step("Add node C manually, by putting each node's certificate in the other's server.toml");
  await c.reservePort(8446);
  await initialize(c);
  const lineOfA = await a.certificateLine();
  const lineOfC = await c.certificateLine();
  story.command("concordat show-replication-certificate");
  story.line(`A: ${lineOfA.slice(0, 60)}…`);
  story.line(`C: ${lineOfC.slice(0, 60)}…`);
  await a.addPartner(c, lineOfC);
  await c.addPartner(a, lineOfA);
  story.command(commandOn(a, "reload"));
  await a.succeed("reload");
  await start(c);
};

const importCities = async (a: DemoNode): Promise<void> => {
  const lines = cityLines(citiesMax);
  story.step(`Import ${count(lines.length)} cities with at least 1,000 inhabitants (GeoNames) into node A`);
  story.command("concordat import cities.ndjson");
  const started = performance.now();
  const { exitCode } = await a.run(["import", "-"], { stdin: `${lines.join("\n")}\n`, visible: true });
  if (exitCode !== 0) throw new Error(`concordat import exited with code ${exitCode}`);
  const ms = performance.now() - started;
  story.good(
    `Wrote ${count(lines.length)} entries to disk in ${seconds(ms)} (${count((lines.length / ms) * 1_000)} per second)`,
  );
};

const showMismatch = async (c: DemoNode): Promise<void> => {
  story.step("Check node C, which does not replicate yet because it has a separate database");
  story.command("concordat status");
  const status = await until("node C to report the domain mismatch", async () => {
    const { stdout } = await c.run(["status", "--json"]);
    const [partner] = (JSON.parse(stdout) as { partners: { state: string; message: string; remedy: string }[] })
      .partners;
    return partner?.state === "domain-mismatch" ? partner : undefined;
  });
  story.warning(status.message);
  story.line(`→ ${status.remedy}`);
};

/** Returns a node's totals. The exit code is ignored, because `status` exits with 6 while a link has a problem. */
const totals = async (node: DemoNode): Promise<{ liveEntries: number; recordBytes: number }> => {
  const { stdout } = await node.run(["status", "--json"]);
  return JSON.parse(stdout).totals;
};

const refresh = async (c: DemoNode): Promise<void> => {
  story.step("Refresh node C with a full copy of node A's data");
  story.command("concordat refresh-replication-consumer");
  const started = performance.now();
  const { exitCode } = await c.run(["refresh-replication-consumer"], { visible: true });
  if (exitCode !== 0) throw new Error(`concordat refresh-replication-consumer exited with code ${exitCode}`);
  const ms = performance.now() - started;
  const { liveEntries, recordBytes } = await totals(c);
  const rate = count((liveEntries / ms) * 1_000);
  story.good(
    `Copied ${count(liveEntries)} entries (${mebibytes(recordBytes)}) over TLS 1.3 in ${seconds(ms)} (${rate} per second)`,
  );
};

const writeOnBothSides = async (a: DemoNode, b: DemoNode): Promise<void> => {
  story.step("Write on both nodes, and read each write on the other node");
  for (const [writer, reader] of [
    [a, b],
    [b, a],
  ] as const) {
    const attributes = JSON.stringify({ name: `written on ${writer.name}` });
    story.command(commandOn(writer, "entry", "put", attributes));
    const { uuid } = await writer.json<{ uuid: string }>("entry", "put", attributes);
    const started = performance.now();
    await until(
      `entry ${uuid} to reach node ${reader.name}`,
      async () => (await reader.run(["entry", "get", uuid])).exitCode === 0 || undefined,
    );
    story.good(
      `${reader.name} returned ${uuid} ${seconds(performance.now() - started)} after the write, including command startup`,
    );
  }
};

const compare = async (nodes: readonly DemoNode[]): Promise<void> => {
  story.step("Verify that all three nodes have the same data");
  story.command("concordat digest");
  const digest = (node: DemoNode) => node.json<{ liveEntries: number; sha256: string }>("digest");
  const equal = await until("the digests of all nodes to match", async () => {
    const [first, ...others] = await Promise.all(nodes.map(digest));
    return others.every(({ sha256 }) => sha256 === first?.sha256) ? first : undefined;
  });
  for (const node of nodes) {
    const peak = await node.peakMemoryBytes();
    const memory = peak === undefined ? "" : `, peak memory ${mebibytes(peak)}`;
    story.good(`${node.name}: ${count(equal.liveEntries)} entries, SHA-256 ${equal.sha256.slice(0, 16)}…${memory}`);
  }
};

const UNTIL_MS = 30_000;

/** Calls `ask` repeatedly until it returns a value. Throws after a timeout. */
const until = async <T>(what: string, ask: () => Promise<T | undefined>): Promise<T> => {
  const deadline = performance.now() + UNTIL_MS;
  while (performance.now() < deadline) {
    const answer = await ask();
    if (answer !== undefined) return answer;
  }
  throw new Error(`Timed out after ${seconds(UNTIL_MS)} waiting for ${what}.`);
};

const leaveRunning = (nodes: readonly DemoNode[], directory: string): void => {
  const [a, b] = nodes as [DemoNode, DemoNode];
  story.title("\nThe nodes are still running. Try these commands:");
  // `npm start` has built only this file, and not the package that `npx concordat` would run.
  const concordat = ["node", CLI];
  story.command(shellCommand(...concordat, "entry", "put", '{"name":"hello"}', "-c", b.configFile));
  story.command(shellCommand(...concordat, "members", "-c", a.configFile, "--watch"));
  story.title(`\nTo stop the nodes, and keep their data in ${directory}:`);
  story.command(`kill ${nodes.map(({ pid }) => pid).join(" ")}`);
  for (const node of nodes) node.release();
};

const main = async (): Promise<void> => {
  const directory = await mkdtemp(join(tmpdir(), "concordat-demo-"));
  const a = new DemoNode("A", directory);
  const b = new DemoNode("B", directory);
  const c = new DemoNode("C", directory);
  const nodes = [a, b, c];
  const stop = async (): Promise<void> => {
    await Promise.all(nodes.map((node) => node.stop()));
  };
  process.once("SIGINT", () => void stop().then(() => process.exit(130)));
  story.title(`Concordat demo: building a three-node cluster in ${directory}`);
  try {
    await tell(a, b, c);
  } catch (error) {
    await stop();
    throw error;
  }
  if (process.stdin.isTTY && process.stdout.isTTY) return leaveRunning(nodes, directory);
  await stop();
  await rm(directory, { recursive: true, force: true });
  story.title("\nThe demo is not running in a terminal, so it has stopped the nodes and removed their data.");
};

await main().catch((error: unknown) => {
  process.stderr.write(`\nThe demo failed: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
});
