import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { CLI, cleanEnvironment } from "../testing/command.js";
import { eventually } from "../testing/eventually.js";
import { ImportingNode } from "../testing/importing-node.js";
import { installedProgram } from "../testing/installed-program.js";

const script = installedProgram("script", "bsdutils", "import prompts on a terminal");

/** Some containers cannot allocate a pseudo-terminal. */
const hasTerminal = script !== undefined && spawnSync(script, ["-qec", "true", "/dev/null"]).status === 0;

/** Starts `concordat import` on a terminal. */
const importing = async ({ node }: ImportingNode, text: string, options = "") => {
  await writeFile(join(node.directory, "typed"), text);
  const command = `"${process.execPath}" "${CLI}" import typed ${options}`;
  const child = spawn(script as string, ["-qec", command, "/dev/null"], {
    cwd: node.directory,
    env: cleanEnvironment(),
  });
  onTestFinished(() => void child.kill());
  let shown = "";
  child.stdout.on("data", (data) => {
    shown += data;
  });
  const ended = once(child, "close").then(([exitCode]) => exitCode);
  let answered = 0;
  const asks = (question: string) =>
    eventually(
      async () => shown.slice(answered),
      (rest) => rest.includes(`${question} [y/N]`),
    );
  const answer = async (question: string, keys: string): Promise<void> => {
    await asks(question);
    answered = shown.length;
    child.stdin.write(`${keys}\n`);
  };
  return { asks, answer, ended, shown: () => shown };
};

describe.skipIf(!hasTerminal)("import prompts on a terminal", () => {
  it.each([
    ["y", "--update town --encoding", ["Ann", "Bob"]],
    ["n", "--update town --no-create --encoding", ["Ann"]],
  ])(
    "asks about each column and the new rows (%s), and prints the command with the answers",
    async (keys, flags, names) => {
      const desk = await ImportingNode.start();
      await desk.import("name,phone,town\nAnn,a,Bern\n");
      const command = await importing(desk, "name,phone,town\nAnn,b,Zug\nBob,c,Chur\n", "--key name");
      await command.answer("to this column?", "n");
      await command.answer("to this column?", "y");
      await command.answer("Create the missing entries?", keys);
      await command.answer("Import this file?", "y");
      expect([await command.ended, command.shown()]).toEqual([
        0,
        expect.stringContaining(`import typed --key name ${flags}`),
      ]);
      expect(await desk.content()).toMatchObject(
        names.map((name) => (name === "Ann" ? { phone: "a", town: "Zug" } : { name })),
      );
    },
  );

  it.each([
    ["y", ["Bern", "Zug"]],
    ["n", ["Bern"]],
  ])("answering %s determines whether a row without a key is inserted", async (keys, towns) => {
    const desk = await ImportingNode.start();
    await desk.import("name,phone,town\nAnn,a,Bern\n");
    const command = await importing(desk, "name,phone,town\nAnn,a,Zug\n");
    await command.answer("as new entries?", keys);
    if (keys === "y") await command.answer("Import this file?", "y");
    expect(await command.ended).toBe(keys === "y" ? 0 : 1);
    expect((await desk.content()).map(({ town }) => town)).toEqual(towns);
  });

  it("asks before inserting the new entries of an export", async () => {
    const desk = await ImportingNode.start();
    await desk.node.run("history", "on");
    const ann = await desk.node.put({ name: "Ann" });
    const text = await desk.node.export();
    await desk.node.patch(ann, { name: "Anna" });
    const command = await importing(desk, `${text}{"attributes":{"name":"Bob"}}\n`, "--keep-changes --no-key");
    await command.answer("Import this file?", "n");
    expect(await command.ended).not.toBe(0);
    expect(await desk.content()).toEqual([{ name: "Anna" }]);
  });

  it("neither doubles nor overwrites an entry that was created while the prompt was waiting", async () => {
    const desk = await ImportingNode.start();
    await desk.node.put({ name: "Ann" });
    const command = await importing(desk, "name,town\nBob,Zug\n", "--key name");
    await command.asks("Import this file?");
    await desk.node.put({ name: "Bob" });
    await command.answer("Import this file?", "y");
    expect(await command.ended).toBe(1);
    expect(await desk.content()).toEqual([{ name: "Ann" }, { name: "Bob" }]);
  });
});
