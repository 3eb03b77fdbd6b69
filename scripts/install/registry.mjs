// Runs `npm run release` against a Verdaccio registry on the loopback interface, and installs the published packages.
import { deepEqual, equal, match, notEqual, rejects } from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "../../apps/node/test/testing/free-port.js";
import { readmeExample } from "../lib/readme-example.mjs";

const VERDACCIO = "verdaccio@6.3.2";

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

/**
 * The environment variables that GitHub Actions sets for the workflow. The loopback registry needs no OpenID Connect
 * token.
 */
const WORKFLOW_VARIABLES = [
  "CI=true",
  "GITHUB_ACTIONS=true",
  "GITHUB_SERVER_URL=https://github.invalid",
  "GITHUB_REPOSITORY=owner/concordat",
];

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
  const release = (...variables) =>
    follow(
      clone,
      "env",
      "-u",
      "GITHUB_ACTIONS",
      ...variables,
      "npm",
      "run",
      "release",
      "--",
      "--registry",
      registry.url,
    );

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

    // The workflow cannot create packages, so the owner makes the first release.
    const head = await git("rev-parse", "HEAD");
    await rejects(release(...WORKFLOW_VARIABLES), /npm run release -- --trust owner\/concordat/);
    equal(await git("rev-parse", "HEAD"), head);
    await release();
    equal(await git("status", "--porcelain"), "");

    const program = await install("concordat", "concordat");
    writeFileSync(join(program, "replicate.mjs"), REPLICATING_PROGRAM);
    equal(await follow(program, "node", "replicate.mjs", String(await freePort())), "replicated\n");
    const version = readVersion(".");
    const commit = (await git("rev-parse", "--short=8", "HEAD")).trim();
    equal(await follow(program, "npx", "--no", "--", "concordat", "--version"), `${version}+${commit}\n`);
    for (const name of STANDALONE) await runExample(name);

    // The workflow makes the later releases. After a fix in two packages, only those packages, the two bundles and
    // the starter are released.
    await commitChangeset("storage-fix", STORAGE_FIX);

    // Somebody pushes while the workflow runs. That run publishes nothing, and the next run has both changes.
    await commitChangeset("late-fix", STORAGE_FIX.replace("Fix the storage.", "Fix the storage again."));
    await git("reset", "--quiet", "--hard", "HEAD~");
    await rejects(release(...WORKFLOW_VARIABLES), /nothing was published/);
    equal((await follow(clone, "npm", "view", "concordat", "version", "--registry", registry.url)).trim(), version);
    await git("pull", "--quiet", "--ff-only", "origin", "main");
    await release(...WORKFLOW_VARIABLES);
    equal(await git("status", "--porcelain"), "");
    const named = await follow(clone, "npm", "view", "concordat", "repository.url", "--registry", registry.url);
    equal(named.trim(), "git+https://github.invalid/owner/concordat.git");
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
    await release(...WORKFLOW_VARIABLES);
    notEqual(`@concordat/replica@${readVersion("packages/replica")}`, previous[1]);
    deepEqual(findDuplicates(await install("previous", ...previous)), []);
    deepEqual(findDuplicates(await install("latest", "@concordat/cli", "@concordat/replica")), []);
  } finally {
    await registry.stop();
  }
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

/** Starts Verdaccio. It serves the Concordat packages itself, and fetches all others from npm's configured registry. */
const startRegistry = async (directory, follow, env) => {
  await follow(directory, "npm", "install", "--no-audit", "--no-fund", VERDACCIO);
  const own = { access: "$all", publish: "$all" };
  const config = {
    storage: "./storage",
    max_body_size: "100mb",
    web: { enable: false },
    log: { type: "stdout", format: "pretty", level: "error" },
    uplinks: { upstream: { url: (await follow(directory, "npm", "config", "get", "registry")).trim(), timeout: "5m" } },
    packages: {
      concordat: own,
      "create-concordat": own,
      "@concordat/*": own,
      "**": { access: "$all", proxy: "upstream" },
    },
  };
  // JSON is valid YAML.
  writeFileSync(join(directory, "config.yaml"), JSON.stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  // npm does not publish without a token, although this registry accepts anonymous users.
  writeFileSync(join(env.HOME, ".npmrc"), `//${address}/:_authToken=anonymous\n`, { flag: "a" });

  const args = ["node_modules/verdaccio/bin/verdaccio", "--config", "config.yaml", "--listen", address];
  const server = spawn(process.execPath, args, { cwd: directory, env, stdio: ["ignore", "inherit", "inherit"] });
  const exited = once(server, "exit");
  const url = `http://${address}/`;
  while (!(await fetch(`${url}-/ping`).catch(() => undefined))?.ok) {
    if (server.exitCode !== null || server.signalCode !== null)
      throw new Error("Verdaccio exited before it was ready.");
    await sleep(100);
  }
  const stop = () => {
    server.kill();
    return exited;
  };
  return { url, stop };
};
