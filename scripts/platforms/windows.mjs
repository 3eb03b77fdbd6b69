import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { testLibrary } from "./library.mjs";
import { freeOrigin, startInviter } from "./runtime.mjs";
import { withWine } from "./wine.mjs";

const DAEMON_NOT_RUNNING = 3;

/** Runs the Windows builds of Node.js and LMDB under Wine. */
export const testWindows = ({ directory, tarball, linux }) =>
  withWine(directory, [tarball], async (windows) => {
    try {
      await testDaemon(windows, linux);
      await testLibrary(windows, linux, "windows-library");
    } finally {
      await linux.killAll();
    }
  });

const testDaemon = async (windows, linux) => {
  const { inviter, token } = await startInviter(linux, "windows-daemon");
  const node = windows.node("a node");
  await node.run("join", token, "--origin", await freeOrigin());
  const killed = await node.serve();
  await node.receives("before the join");
  await node.put("from Windows");
  await inviter.receives("from Windows");
  await node.put("before the kill");
  await killed.kill();
  await node.start("entry", "list").ended(DAEMON_NOT_RUNNING);
  await inviter.put("during the outage");

  const daemon = await node.serve();
  await node.receives("during the outage");
  await inviter.receives("before the kill");
  await node.run("backup", "node.concordat");
  await node.run("restore", "node.concordat", "--discard-local-changes");
  await node.run("compact");
  await node.run("verify");
  await node.put("after the restore");
  await inviter.receives("after the restore");

  writeFileSync(join(windows.directory, "rows.csv"), "title,price\r\nimported,3\r\n");
  await node.run("import", "rows.csv", "--no-key");
  await inviter.receives("imported");
  for (const command of ["status", "configtest", "reload", "digest", "members", "renew-replication-certificate"])
    await node.run(command);
  await testWebUi(node);

  const pipeFile = join(windows.directory, "a node/data/concordat.sock");
  await testWrongKey(node, pipeFile);
  await node.run("stop");
  await daemon.ended();
  assert(!existsSync(pipeFile));
  await node.run("verify");
};

const testWebUi = async (node) => {
  const ui = node.start("ui", "--no-open");
  const [url] = await ui.printed(/http:\S+(?=\s)/);
  const response = await fetch(url, { signal: AbortSignal.timeout(60_000) });
  assert.match(await response.text(), /<script/);
  await ui.kill();
};

/** Checks that the name of the admin pipe alone is not enough to send a command. */
const testWrongKey = async (node, pipeFile) => {
  const content = readFileSync(pipeFile, "utf8");
  writeFileSync(pipeFile, content.replace(/\w{64}/, "0".repeat(64)));
  await assert.rejects(node.put("without the key"));
  writeFileSync(pipeFile, content);
  assert.doesNotMatch(await node.run("export"), /without the key/);
};
