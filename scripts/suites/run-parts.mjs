import { spawnSync } from "node:child_process";

/**
 * Runs each part with the `node` on the PATH, even if an earlier part has failed.
 *
 * @param {{ name: string, args: string[] }[]} parts
 * @returns {{ exitCode: number, summary: string }} The summary is a table of the parts, followed by the failed parts.
 */
export const runParts = (parts) => {
  const results = parts.map(({ name, args }) => {
    process.stdout.write(`\n== ${name}\n`);
    const startedAtMs = performance.now();
    const { status } = spawnSync("node", args, { stdio: "inherit" });
    return { name, hasPassed: status === 0, seconds: Math.round((performance.now() - startedAtMs) / 1_000) };
  });
  const failed = results.filter(({ hasPassed }) => !hasPassed).map(({ name }) => name);
  const rows = [
    ["Part", "Result", "Time"],
    ...results.map(({ name, hasPassed, seconds }) => [name, hasPassed ? "passed" : "FAILED", `${seconds} s`]),
    ["Total", "", `${results.reduce((sum, { seconds }) => sum + seconds, 0)} s`],
  ];
  const lines = rows.map(([name, result, time]) => name.padEnd(20) + result.padEnd(6) + time.padStart(9));
  if (failed.length > 0) lines.push("", `To repeat the failed parts: npm run test:release -- ${failed.join(" ")}`);
  return { exitCode: failed.length > 0 ? 1 : 0, summary: `\n${lines.join("\n")}\n` };
};
