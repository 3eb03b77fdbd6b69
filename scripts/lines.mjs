import { execFileSync } from "node:child_process";

/**
 * Counts the source lines per package, excluding tests and the web UI.
 *
 *     npm run lines               counts the last commit
 *     npm run lines -- COMMIT     compares another commit with the last one
 */
const git = (args, input) => execFileSync("git", args, { input, maxBuffer: 2 ** 30 });

const isSource = (path) =>
  /\.(ts|tsx|mjs|cjs)$/.test(path) && !/\.test\.ts$|(^|\/)(test|testing)\/|^apps\/ui\//.test(path);

/** Returns a file's package, such as `packages/replica` for `packages/replica/src/index.ts`. */
const packageOf = (path) =>
  path
    .split("/")
    .slice(0, /^(packages|apps)\//.test(path) ? 2 : 1)
    .join("/");

const countIn = (commit) => {
  const paths = git(["ls-tree", "-r", "--name-only", "-z", commit]).toString().split("\0").filter(isSource);
  const lines = new Map();
  for (const path of paths) {
    const text = git(["show", `${commit}:${path}`]);
    const of = packageOf(path);
    lines.set(of, (lines.get(of) ?? 0) + text.toString().split("\n").length - 1);
  }
  return lines;
};

const commits = [...process.argv.slice(2), "HEAD"];
const counts = commits.map(countIn);
const row = (name, numbers) =>
  process.stdout.write(`${name.padEnd(28)}${numbers.map((number) => String(number).padStart(12)).join("")}\n`);
row("", commits);
const names = [...new Set(counts.flatMap((lines) => [...lines.keys()]))].sort();
for (const name of names)
  row(
    name,
    counts.map((lines) => lines.get(name) ?? 0),
  );
row(
  "all",
  counts.map((lines) => [...lines.values()].reduce((sum, one) => sum + one, 0)),
);
