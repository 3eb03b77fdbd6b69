// Loads an OpenLDAP export into the folder of a node that is not running. The other nodes receive it by replication.
import { readFile } from "node:fs/promises";
import { convertLdif } from "./convert-ldif.js";
import { openDirectory } from "./open-directory.js";

const [file, folder, extra] = process.argv.slice(2);
if (!file || !folder || extra) {
  process.stderr.write("Pass two arguments: the LDIF file, and the folder of a node.\n");
  process.exit(2);
}

const getDb = openDirectory(folder, { lockTimeoutMs: 0 });
try {
  const ldif = new TextDecoder("utf-8", { fatal: true }).decode(await readFile(file));
  const { people, disabled, groups, warnings } = await convertLdif(await getDb(), ldif);
  for (const warning of warnings) process.stderr.write(`${warning}\n`);
  process.stdout.write(`People: ${people}, of whom disabled: ${disabled}. Groups: ${groups}.\n`);
} catch (error) {
  process.stderr.write(`${(error as Error).message}\nNothing was loaded.\n`);
  process.exitCode = 1;
} finally {
  await getDb.close();
}
