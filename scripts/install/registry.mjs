// Runs `npm run release` against a Verdaccio registry on the loopback interface, installs the published packages,
// and tests the released tree.
import { deepEqual, equal, match, notEqual, rejects } from "node:assert/strict";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freePort } from "../../apps/node/test/testing/free-port.js";
import { readmeExample } from "../lib/readme-example.mjs";
import { startRegistry } from "./verdaccio.mjs";

/** The packages that must be usable without the rest of Concordat. */
const STANDALONE = ["config", "identity", "protocol", "crdt", "storage-lmdb"];

const REPLICATING_PROGRAM = `
import { lmdbStorage, openReplica, serve } from "concordat";

const a = await openReplica({ storage: lmdbStorage("./a") });
const b = await openReplica({ storage: lmdbStorage("./b") });
const servedA = await serve(a, { directory: "./a", origin: "repl://localhost:" + process.argv[2] });
const servedB = await serve(b, { directory: "./b" });
await servedB.members.join(await servedA.members.invite());
const id = await a.create({ title: "replicated" });
await b.waitFor(a.token(), { timeoutMs: 300_000 });
console.log((await b.get(id)).attributes.title);
await b.close();
await a.close();
`;

const STORAGE_FIX = '---\n"@concordat/storage": patch\n"@concordat/storage-lmdb": patch\n---\n\nFix the storage.\n';
const REPLICA_FEATURE = '---\n"@concordat/replica": minor\n---\n\nExtend the replica.\n';

/**
 * @param options.follow Runs a command in a directory, and returns its output.
 * @param options.newProgram Creates an empty project with the given name.
 * @param options.env The environment of every command.
 * @param options.repository The path of the git repository to release.
 */
export const testRegistry = async ({ follow, newProgram, env, repository }) => {
  const directory = newProgram("registry");
  const registry = await startRegistry(directory, follow, env);
  const clone = join(directory, "clone");
  const origin = join(directory, "origin.git");
  const git = (...args) => follow(clone, "git", ...args);
  const readVersion = (folder) => JSON.parse(readFileSync(join(clone, folder, "package.json"), "utf8")).version;
  const commitChangeset = async (name, text) => {
    writeFileSync(join(clone, `.changeset/${name}.md`), text);
    await git("add", "--all");
    await git("commit", "--quiet", "--message", `Add the change ${name}`);
    await git("push", "--quiet", "origin", "main");
  };
  const release = (...options) => follow(clone, "npm", "run", "release", "--", "--registry", registry.url, ...options);

  const install = async (name, ...packages) => {
    const program = newProgram(`registry ${name}`);
    await follow(program, "npm", "install", "--registry", registry.url, "--no-audit", "--no-fund", ...packages);
    return program;
  };

  const runExample = async (name) => {
    const program = await install(name, `@concordat/${name}`);
    const readme = readFileSync(join(program, `node_modules/@concordat/${name}/README.md`), "utf8");
    match(readme, new RegExp(`^npm install @concordat/${name}( |$)`, "m"));
    const { code, output, packages } = readmeExample(readme, clone);
    // The package must load alone, even if its example needs other packages.
    await follow(program, "node", "--input-type=module", "--eval", `import "@concordat/${name}";`);
    await follow(program, "npm", "install", "--registry", registry.url, "--no-audit", "--no-fund", ...packages);
    writeFileSync(join(program, "example.mjs"), code);
    equal(await follow(program, "node", "example.mjs"), output);
  };

  try {
    await follow(directory, "git", "clone", "--quiet", repository, clone);
    // A release needs a complete git history, so start a new repository if the checkout is shallow.
    const isShallow = (await git("rev-parse", "--is-shallow-repository")).trim() === "true";
    if (isShallow) rmSync(join(clone, ".git"), { recursive: true });
    await git("init", "--quiet", "--initial-branch=main");
    await git("config", "user.name", "Release test");
    await git("config", "user.email", "release@example.invalid");
    if (isShallow) await git("add", "--all").then(() => git("commit", "--quiet", "--message", "Start"));
    await git("checkout", "--quiet", "-B", "main");
    await git("init", "--quiet", "--bare", "--initial-branch=main", origin);
    await git("config", "remote.origin.url", origin);
    await git("push", "--quiet", "origin", "main");

    await release("--repository", "owner/concordat");
    equal(await git("status", "--porcelain"), "");

    const program = await install("concordat", "concordat");
    writeFileSync(join(program, "replicate.mjs"), REPLICATING_PROGRAM);
    equal(await follow(program, "node", "replicate.mjs", String(await freePort())), "replicated\n");
    const version = readVersion(".");
    const commit = (await git("rev-parse", "--short=8", "HEAD")).trim();
    equal(await follow(program, "npx", "--no", "--", "concordat", "--version"), `${version}+${commit}\n`);
    for (const name of STANDALONE) await runExample(name);

    await testReleasedTree(clone, follow);

    // After a fix in two packages, only those packages, the two bundles and the starter are released.
    await commitChangeset("storage-fix", STORAGE_FIX);

    // Somebody pushes during a release. That run publishes nothing, and the next run has both changes.
    await commitChangeset("late-fix", STORAGE_FIX.replace("Fix the storage.", "Fix the storage again."));
    await git("reset", "--quiet", "--hard", "HEAD~");
    await rejects(release(), /nothing was published/);
    equal((await follow(clone, "npm", "view", "concordat", "version", "--registry", registry.url)).trim(), version);
    await git("pull", "--quiet", "--ff-only", "origin", "main");
    await release();
    equal(await git("status", "--porcelain"), "");
    const named = await follow(clone, "npm", "view", "concordat", "repository.url", "--registry", registry.url);
    equal(named.trim(), "git+https://github.com/owner/concordat.git");
    const tags = (await git("-C", origin, "tag", "--points-at", "main")).trim().split("\n");
    deepEqual(tags.map((tag) => tag.replace(/@[\d.]+$/, "")).sort(), [
      "@concordat/node",
      "@concordat/storage",
      "@concordat/storage-lmdb",
      "concordat",
      "create-concordat",
    ]);
    const [, notes] = readFileSync(join(clone, "CHANGELOG.md"), "utf8").split(/^## /m);
    for (const note of [/Fix the storage\./, /Fix the storage again\./]) match(notes, note);

    // The replica is from the first release and the adapter is from the second, but they share one storage package.
    const mixed = await install("mixed", "@concordat/replica", "@concordat/storage-lmdb");
    deepEqual(findDuplicates(mixed), []);

    // After a minor release, a new installation of the previous version still gets packages that fit together.
    const previous = ["cli", "replica"].map((name) => `@concordat/${name}@${readVersion(`packages/${name}`)}`);
    await commitChangeset("replica-feature", REPLICA_FEATURE);
    await release();
    notEqual(`@concordat/replica@${readVersion("packages/replica")}`, previous[1]);
    deepEqual(findDuplicates(await install("previous", ...previous)), []);
    deepEqual(findDuplicates(await install("latest", "@concordat/cli", "@concordat/replica")), []);
  } finally {
    await registry.stop();
  }
};

/** Runs the checks that read the instructions which the first release has rewritten. */
const testReleasedTree = async (clone, follow) => {
  const { packageManager } = JSON.parse(readFileSync(join(clone, "package.json"), "utf8"));
  const test = (name, ...files) =>
    follow(clone, "npx", "--yes", packageManager, "--filter", name, "exec", "vitest", "run", ...files);
  await test("@concordat/node", "repository/documentation", "repository/pasted-commands", "repository/published-pages");
  await test("@concordat/concordat", "test/manual.test.ts", "test/package-readmes.test.ts");
  await follow(clone, "node", "scripts/test-first-run.mjs", "linux");
};

/**
 * Returns the Concordat packages of which a project has installed more than one copy.
 *
 * @type {(program: string) => string[]}
 */
const findDuplicates = (program) =>
  readdirSync(join(program, "node_modules"), { recursive: true })
    .flatMap((file) => file.match(/@concordat[\\/]([\w-]+)[\\/]package\.json$/)?.[1] ?? [])
    .filter((name, at, names) => names.indexOf(name) !== at);
