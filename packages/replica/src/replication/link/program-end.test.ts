import { spawn } from "node:child_process";
import { once } from "node:events";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";

const folder = fileURLToPath(new URL("..", import.meta.url));

/** Runs a script that never closes its resources, and returns its output once the process has exited on its own. */
const outputOf = async (program: string): Promise<string> => {
  const start = `
    import { ProtocolError } from "@concordat/protocol";
    import { connect, openReplica } from "@concordat/replica";
    import { memoryStorage } from "@concordat/storage";
    const open = (options) => openReplica({ storage: memoryStorage(), ...options });`;
  const args = ["--input-type=module", "--eval", start + program];
  const child = spawn(process.execPath, args, { cwd: folder, stdio: ["ignore", "pipe", "pipe"], timeout: 300_000 });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.on("data", (chunk: Buffer) => {
      output += chunk;
    });
  const [exitCode] = await once(child, "close");
  expect(exitCode, output).toBe(0);
  return output;
};

test("a process exits when its script ends, even if the replica is still open", async () => {
  const program = `
    const replica = await open();
    await replica.create({ title: "hello" });
    console.log("done");`;
  expect(await outputOf(program)).toBe("done\n");
});

test("a process with two connected replicas exits when its script ends", async () => {
  const program = `
    const [left, right] = [await open(), await open()];
    const id = await left.create({ title: "on the left" });
    connect(left, right);
    await right.waitFor(left.token());
    await right.modify(id, { title: "on the right" });
    await left.waitFor(right.token());
    console.log((await left.get(id)).attributes.title);`;
  expect(await outputOf(program)).toBe("on the right\n");
});

test("a process whose partner is unreachable keeps running and retrying", async () => {
  const program = `
    let tries = 0;
    const away = async () => {
      tries += 1;
      if (tries === 3) console.log("tried again");
      if (tries === 3) process.exit();
      throw new ProtocolError("connection_refused", "The partner is offline.", { blame: "network" });
    };
    await open({ partners: [{ origin: "repl://b:8444", type: "pull", connect: away, automaticRefresh: true }] });
    console.log("done");`;
  expect(await outputOf(program)).toBe("done\ntried again\n");
});
