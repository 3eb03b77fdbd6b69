import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";

const SCRIPT = `
  import { createLogger, logConsoleOutput } from "@concordat/daemon";
  logConsoleOutput(createLogger("info"));
  console.error("one\\ntwo", new Error("three"));
  console.warn("%d pages", 4);
  process.emitWarning("old", "DeprecationWarning");
  console.log("data");
`;

it("logs libraries' stderr output as JSON, and leaves stdout unchanged", () => {
  const script = `(async () => { ${SCRIPT.replace(/import (\{.*\}) from (".*");/, "const $1 = await import($2);")} })()`;
  const { stdout, stderr } = spawnSync(process.execPath, ["-e", script], { encoding: "utf8" });
  const lines = stderr
    .trimEnd()
    .split("\n")
    .map((text) => JSON.parse(text));
  expect(lines.map(({ event }) => event)).toEqual(Array(3).fill("library_message"));
  expect(lines.map(({ msg }) => msg)).toEqual([
    expect.stringMatching(/^one\ntwo Error: three\n {4}at /),
    "4 pages",
    "DeprecationWarning: old",
  ]);
  expect(stdout).toBe("data\n");
});
