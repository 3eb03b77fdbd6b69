// Takes one retail chain through a series of incidents, while its tablets keep selling. The operator runs only commands
// that `doctor` or the manual prints. After each incident, every sale in the ledger must count exactly once.
import { cp, mkdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { findingsOf, followRemedy, type Situation } from "../remedies/follow-remedy.js";
import { dataOf, flipBitIn } from "../testing/damaged-files.js";
import { eventually } from "../testing/eventually.js";
import { type TestNode, useProcesses } from "../testing/node.js";
import { textOfFile } from "../testing/repository-files.js";
import { shopToken } from "../testing/sites.js";
import { createSpare, expectLedger, KINDS, SellingChain } from "./selling-chain.js";

useProcesses();

const MANUAL = ["runbooks/recovery", "guides/damaged-disks", "guides/partial-replication"]
  .map((page) => textOfFile(`docs/${page}.md`))
  .join("\n");

/** Runs the printed commands, and counts them. A manual step, such as mounting a volume, counts as one command. */
class Operator {
  commands = 0;

  /** Follows the remedy that `doctor` prints for the situation `when`. */
  async followDoctor(code: string, when: RegExp, situation: Situation): Promise<void> {
    const findRemedies = async () =>
      (await findingsOf(situation.node)).find((one) => one.code === code)?.remedies ?? [];
    const isChosen = (way: { readonly when?: string }): boolean => when.test(way.when ?? "");
    const remedies = await eventually(findRemedies, (ways) => ways.some(isChosen));
    await followRemedy(remedies, remedies.findIndex(isChosen), situation);
    this.commands += remedies.find(isChosen)?.steps.length ?? 0;
  }

  /** Runs a command line from the manual. `names` replaces the manual's example arguments. */
  async type(node: TestNode, line: string, names: Readonly<Record<string, string>> = {}): Promise<void> {
    expect(MANUAL).toContain(line);
    const [command = "", file] = line.split(" > ");
    const words = command.split(" ").map((word) => names[word] ?? word);
    await this.act(async () => {
      if (words[1] === "server") return node.start();
      const { exitCode, stderr, stdout } = await node.run(...words.slice(1));
      expect(exitCode, `${line}: ${stderr}`).toBe(0);
      if (file !== undefined) await writeFile(join(node.directory, file), stdout);
    });
  }

  /** Performs a step that the manual describes in words. */
  async act(step: () => Promise<unknown>): Promise<void> {
    await step();
    this.commands += 1;
  }
}

type Incident = (chain: SellingChain, operator: Operator) => Promise<void>;

/** Kills a node, and lets it boot with an empty mount point. Returns the path of the node's former data. */
const bootWithoutData = async (node: TestNode): Promise<string> => {
  const volume = join(node.directory, "volume");
  await node.stop("SIGKILL");
  await rm(volume, { recursive: true, force: true });
  await rename(dataOf(node), volume);
  await mkdir(dataOf(node), { mode: 0o700 });
  expect(await node.run("server")).toMatchObject({ exitCode: 78 });
  return volume;
};

const unmountedVolume: Incident = async (chain, operator) => {
  const { node } = chain.shops[0];
  const volume = await bootWithoutData(node);
  await chain.sell();
  const acts = { "replace-file": () => rename(volume, dataOf(node)) };
  await operator.followDoctor("data-missing", /still exists/, { node, acts });
};

const wipedShop: Incident = async (chain, operator) => {
  const [[hub], [{ node }]] = [chain.hubs, chain.shops];
  // Only the tablets will have these sales.
  await node.pause(hub);
  await chain.sell();
  await bootWithoutData(node);
  await chain.sell();
  const words = { TOKEN: "" };
  const decide = async () => Object.assign(words, { TOKEN: await shopToken(hub, node.origin) });
  await operator.followDoctor("data-missing", /from the cluster/, { node, others: [hub], words, acts: { decide } });
};

const coldSpare: Incident = async (chain, operator) => {
  const [[hub], [shop]] = [chain.hubs, chain.shops];
  const spare = await createSpare(shop.node);
  const names = { "shop.concordat": join(spare.directory, "shop.concordat") };
  await new Operator().type(shop.node, "concordat backup shop.concordat --with-identity", names);
  await hub.stop();
  await chain.sell();
  await shop.node.stop("SIGKILL");
  await chain.sell();

  shop.node = spare;
  await operator.type(spare, "concordat restore shop.concordat --with-identity");
  await operator.type(spare, "concordat server");
  await chain.drain(shop);
  await expectLedger(shop, spare);
  await hub.start();
};

/** Backs up the first hub, and then lets it receive sales that the backup lacks. */
const backUpHub = async (chain: SellingChain): Promise<Record<"FILE", string>> => {
  const [hub] = chain.hubs;
  const FILE = join(hub.directory, "hq.backup");
  await rm(FILE, { force: true });
  await new Operator().type(hub, "concordat backup hq.backup --with-identity");
  await chain.sell();
  await chain.audit();
  return { FILE };
};

const wipedHub: Incident = async (chain, operator) => {
  const [node] = chain.hubs;
  const words = await backUpHub(chain);
  await bootWithoutData(node);
  await chain.sell();
  await operator.followDoctor("data-missing", /backup/, { node, words });
};

/** Stops a hub, makes the entries with these strings unreadable, and starts the hub again. */
const damage = async (hub: TestNode, ...texts: readonly string[]): Promise<void> => {
  await hub.stop();
  for (const text of texts) flipBitIn(dataOf(hub), text);
  // A node that finds damage exits once, and its supervisor starts it again.
  await hub.start().catch(() => hub.start());
};

const holesWithBackup: Incident = async (chain, operator) => {
  const [node] = chain.hubs;
  const memo = await node.put({ kind: "memo", text: "A memo in the backup" });
  const words = await backUpHub(chain);
  await damage(node, "A memo in the backup", chain.lastReceipt);
  await chain.sell();
  await operator.followDoctor("database-damaged", /have a backup/, { node, words });
  expect(await node.has(memo)).toBe(true);
};

const holesWithoutBackup: Incident = async (chain, operator) => {
  const [hub] = chain.hubs;
  await chain.audit();
  await hub.put({ kind: "memo", text: "A memo in no backup" });
  await damage(hub, "A memo in no backup", chain.lastReceipt);
  await chain.sell();
  expect((await findingsOf(hub)).map(({ code }) => code)).toContain("database-damaged");

  for (const [at, { node }] of chain.shops.entries()) {
    const name = ["north.concordat", "south.concordat"][at] as string;
    await operator.type(node, "concordat backup north.concordat", { "north.concordat": name });
    await cp(join(node.directory, name), join(hub.directory, name));
  }
  await operator.type(hub, "concordat export --salvage --merge north.concordat south.concordat > salvaged.ndjson");
  await operator.type(hub, "concordat schema > schema.txt");
  await operator.act(() => hub.stop());
  await operator.act(() => hub.loseDatabase());
  await operator.act(() => hub.start());
  await operator.act(() => hub.runWith(JSON.stringify(KINDS), "schema", "apply", "-"));
  await operator.type(hub, "concordat history on");
  await operator.type(hub, "concordat import salvaged.ndjson --yes");
  for (const { node } of chain.shops)
    await operator.type(node, "concordat refresh-replication-consumer --discard-local-changes");
};

const holesOnBothHubs: Incident = async (chain, operator) => {
  const [first] = chain.hubs;
  const second = await chain.addHub();
  const words = await backUpHub(chain);
  for (const [hub, other] of [
    [first, second],
    [second, first],
  ] as const)
    await hub.pause(other);
  for (const [at, hub] of chain.hubs.entries()) await hub.put({ kind: "memo", text: `A memo on hub ${at}` });
  for (const [at, hub] of chain.hubs.entries()) await damage(hub, `A memo on hub ${at}`, chain.lastReceipt);
  await Promise.all([first.resume(second), second.resume(first)]);
  await chain.sell();
  await operator.followDoctor("database-damaged", /have a backup/, { node: first, others: [second], words });
  // No other node had the memos.
  for (const hub of chain.hubs)
    await eventually(
      () => findingsOf(hub),
      (findings) => findings.some(({ code }) => code === "writes-lost"),
    );
};

const INCIDENTS = {
  unmountedVolume,
  wipedShop,
  coldSpare,
  wipedHub,
  holesWithBackup,
  holesWithoutBackup,
  holesOnBothHubs,
};

it("the printed commands end each incident, and every sale counts exactly once", { timeout: 600_000 }, async () => {
  const chain = await SellingChain.start();
  const commands: Record<string, number> = {};
  for (const [name, incident] of Object.entries(INCIDENTS)) {
    const operator = new Operator();
    await chain.sell();
    try {
      await incident(chain, operator);
      await chain.audit();
    } catch (cause) {
      throw new Error(`The incident ${name} has failed.`, { cause });
    }
    commands[name] = operator.commands;
  }
  expect(commands).toEqual({
    unmountedVolume: 2,
    wipedShop: 4,
    coldSpare: 2,
    wipedHub: 2,
    holesWithBackup: 1,
    holesWithoutBackup: 12,
    holesOnBothHubs: 1,
  });
});
