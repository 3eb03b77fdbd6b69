import { appendFile, readdir, readFile, unlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { concordat, startServer, stopServer, until } from "./make-commands.js";

/** The origins recorded in the stored files. Tests use other ports, so these ports are free. */
const [A, B] = ["repl://localhost:8444", "repl://localhost:8445"];

export const ATTRIBUTES = `
[attributes.tags]
merge = "set"
index = true

[attributes.settings]
merge = "map"

[attributes.hits]
merge = "counter"

[attributes.name]
unique = true

[attributes.class]
index = true
required = true

[attributes.member]
merge = "set"
reference = true
`;

const pin = async (from: string, origin: string, to: string, more = ""): Promise<void> => {
  const certificate = (await concordat(from, ["show-replication-certificate"])).replace("certificate: ", "");
  const table = `\n[replication."${origin}"]\ntype = "mutual-pull"\npartner_cert = ${certificate}${more}`;
  await appendFile(join(to, "server.toml"), table);
};

/**
 * Creates a node in `a` and its partner in `b` with a realistic history: replication, a restore, renewed certificates,
 * tokens, an import and a pause.
 */
export const makeNodeFiles = async (a: string, b: string): Promise<void> => {
  for (const [directory, origin] of [
    [a, A],
    [b, B],
  ] as const) {
    await concordat(directory, ["init", "--origin", origin]);
    const file = join(directory, "server.toml");
    await writeFile(file, `bindaddress = "127.0.0.1:${origin === A ? 8446 : 8447}"\n${await readFile(file, "utf8")}`);
    await appendFile(file, ATTRIBUTES);
  }
  await pin(b, B, a);
  await pin(a, A, b, "automatic_refresh = true\n");
  const [serverA, serverB] = [await startServer(a), await startServer(b)];
  await inSync(a);
  await inSync(b);

  const uuid = JSON.parse(await concordat(a, ["entry", "put", '{"class":"note","title":"first"}', "--json"])).uuid;
  await concordat(a, ["backup", "node.concordat"]);
  await concordat(a, ["entry", "patch", uuid, '{"title":"after the backup"}']);
  await concordat(a, ["restore", "node.concordat", "--discard-local-changes"]);
  await unlink(join(a, "node.concordat"));
  await inSync(a);

  for (const _ of ["second", "third"]) await concordat(b, ["renew-replication-certificate"]);
  await until("A has seen B's third certificate", async () => {
    const learned = await readFile(join(a, "data/learned-partner-certificates.json"), "utf8").catch(() => "");
    return learned.split("fingerprintSha256").length > 2 && learned.includes("inUseSince") ? true : undefined;
  });

  const token = (await concordat(a, ["token", "create", "shop", "--scope", "write"])).trim();
  await concordat(a, ["token", "create", "metrics", "--scope", "monitor", "--expires", "90d"]);
  const { status } = await fetch("http://127.0.0.1:8446/v1/entries", { headers: { authorization: `Bearer ${token}` } });
  if (status !== 200) throw new Error(`The request with the token failed with status ${status}.`);
  await writeFile(join(a, "shop.token"), token);
  await until("the token's use is recorded", async () =>
    (await readdir(join(a, "data/tokens"))).includes("shop.used") ? true : undefined,
  );

  const members = Array.from({ length: 5 }, (_, index) => `{"attributes":{"class":"imported","title":"${index}"}}\n`);
  await writeFile(join(a, "members.ndjson"), members.join(""));
  await concordat(a, ["import", "members.ndjson"]);

  await concordat(a, ["pause", B]);
  await Promise.all([stopServer(serverA), stopServer(serverB)]);
  // The partner never receives this certificate. It is stored next to the current certificate.
  await concordat(a, ["renew-replication-certificate"]);
};

const inSync = async (directory: string): Promise<void> => {
  await until(`${directory} is in sync`, async () => {
    const { partners } = JSON.parse(await concordat(directory, ["status", "--json"], [0, 6]));
    return partners[0]?.state === "in-sync" ? true : undefined;
  });
};
