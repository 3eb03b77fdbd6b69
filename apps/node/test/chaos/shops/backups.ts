import { randomBytes } from "node:crypto";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { Backup, Chain } from "./chain.js";
import { ChainNode, parseExport } from "./chain-node.js";
import { expectRows, indexRows, type Row } from "./ledger.js";

export const makeBackup = async ({ backups, timeline }: Chain, node: ChainNode): Promise<void> => {
  const name = `backup_${randomBytes(4).toString("hex")}`;
  const read = (): Promise<Row[]> => timeline.until(`${node.name} exports its entries`, () => node.rows());
  const before = await read();
  await node.runPatiently("backup", `../${name}.concordat`, "--with-identity");
  backups.push({ name, node, before, after: await read() });
};

/** Restores a backup into an empty node with the same type of storage, and compares the entries. */
export const checkBackup = async (chain: Chain, backup: Backup): Promise<void> => {
  const restoredRows = await restore(chain, backup);
  const [before, after, restored] = [indexRows(backup.before), indexRows(backup.after), indexRows(restoredRows)];
  const holder = `${backup.name} of ${backup.node.name}`;
  const missing = backup.before.find(({ uuid }) => after.has(uuid) && !restored.has(uuid));
  if (missing) throw new Error(`${holder} lacks ${JSON.stringify(missing)}.`);
  // An entry that both exports lack may have been created and removed between them.
  const isUnchanged = ({ uuid }: Row): boolean =>
    isDeepStrictEqual(before.get(uuid), after.get(uuid)) && (before.has(uuid) || !chain.ledger.isRemoved(uuid));
  expectRows(holder, restoredRows.filter(isUnchanged), backup.before.filter(isUnchanged));
};

const restore = async (chain: Chain, { name, node }: Backup): Promise<Row[]> => {
  const directory = join(chain.directory, name);
  const scratch = new ChainNode({ ...node.settings, name, directory }, chain.current.command, chain.timeline);
  const config = await readFile(join(node.settings.directory, node.configName), "utf8");
  await writeFile(join(directory, node.configName), config.replace("?schema=hub", `?schema=${name}`));
  await mkdir(join(directory, "data"), { mode: 0o700 });
  await scratch.run("restore", `../${name}.concordat`, "--with-identity");
  return parseExport(await scratch.run("export"));
};
