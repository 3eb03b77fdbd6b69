import { rm } from "node:fs/promises";
import { expect, it, onTestFinished } from "vitest";
import { createPair } from "../testing/nodes.js";
import { commandLineOf, unpackProgram } from "../testing/released-program.js";

it("a join between major versions fails in both directions, says what to do, and leaves the token usable", async () => {
  const program = await unpackProgram();
  onTestFinished(() => rm(program, { recursive: true }));
  const [current, previous] = await createPair();
  previous.program = commandLineOf(program);
  await Promise.all([current.start(), previous.start()]);
  const token = (await current.run("invite")).stdout.trim();
  const refusal = { exitCode: 7, stderr: expect.stringContaining("the same major version") };
  expect(await previous.run("join", token)).toMatchObject(refusal);
  expect(await current.run("join", (await previous.run("invite")).stdout.trim())).toMatchObject(refusal);

  const [newcomer] = await createPair();
  await newcomer.start();
  expect(await newcomer.run("join", token)).toMatchObject({ exitCode: 0 });
});
