// `slapcat.ldif` was written by the slapcat of OpenLDAP 2.5, with the overlay ppolicy. Its people are invented.
import { execFile } from "node:child_process";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { expect, onTestFinished, test } from "vitest";
import { convertLdif } from "../src/convert-ldif.js";
import { type DirectoryNode, startNode } from "../src/directory-node.js";
import type { Database } from "../src/kinds.js";
import { findFreeOrigin } from "../src/local-cluster.js";
import { findGroups, findPerson, type Person } from "../src/lookup.js";
import { openMemoryNode } from "./memory-node.js";

const SCRIPT = fileURLToPath(new URL("../dist/load-ldif.js", import.meta.url));
const EXPORT = fileURLToPath(new URL("slapcat.ldif", import.meta.url));

const groupsOf = async (db: Database, name: string): Promise<string[]> =>
  (await findGroups(db, (await findPerson(db, name)) as Person)).map((group) => group.name);

const person = (uid: string, more = "", ou = "a") => `dn: uid=${uid},ou=${ou}\nuid: ${uid}\nentryUUID: 1\n${more}\n\n`;
const group = (ou: string, member: string) =>
  `dn: cn=admins,ou=${ou}\nobjectClass: groupOfNames\ncn: admins\nmember: ${member}\n\n`;

test("the script loads an export into the first node, and a node that joins by token receives it", async () => {
  const folder = await mkdtemp(join(tmpdir(), "directory-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const load = () => promisify(execFile)(process.execPath, [SCRIPT, EXPORT, join(folder, "a")]);
  const { stdout, stderr } = await load();
  expect(stdout).toBe("People: 3, of whom disabled: 1. Groups: 3.\n");
  expect(stderr.trimEnd().split("\n").sort()).toEqual([
    expect.stringMatching(/^cn=Müller.*Set a new password/),
    expect.stringMatching(/^cn=engineers.*uid=gone/),
    expect.stringMatching(/^uid=ann.*SSH key 2/),
  ]);
  await expect(load()).rejects.toMatchObject({ code: 1, stderr: expect.stringContaining("already in the directory") });

  const start = async (name: string): Promise<DirectoryNode> => {
    const node = await startNode({ folder: join(folder, name), origin: await findFreeOrigin() });
    onTestFinished(node.close);
    return node;
  };
  const [a, b] = [await start("a"), await start("b")];
  await b.network.members.join(await a.network.members.invite());
  expect(await (await b.read(new Request("http://localhost/people/ann"))).json()).toMatchObject({
    groups: [{ name: "All Staff" }, { name: "engineers" }, { name: "shell" }],
    sshKeys: [expect.stringMatching(/^ssh-ed25519 \S{68} ann@laptop$/)],
  });
  expect(await groupsOf(b.db, "jmueller")).toEqual(["All Staff", "engineers", "shell"]);
  expect(await groupsOf(b.db, "bob")).toEqual(["All Staff"]);
  const logIn = async (name: string, password = "old password") => (await b.auth.logIn(name, password)).kind;
  expect([await logIn("ann", "wrong"), await logIn("ann")]).toEqual(["rejected", "accepted"]);
  expect([await logIn("bob"), await logIn("jmueller")]).toEqual(["rejected", "rejected"]);
  expect(JSON.stringify((await b.db.list()).entries)).not.toMatch(/SSHA|CRYPT/);
});

test("two nodes that load the same export create no common entry, so no revocation can miss a creation", async () => {
  const uuids = new Set<string>();
  for (const end of ["\r\n", "\r"]) {
    const { db } = await openMemoryNode();
    await convertLdif(db, (await readFile(EXPORT, "utf8")).replaceAll("\n", end));
    for await (const { uuid } of db.entries()) uuids.add(uuid);
  }
  expect(uuids.size).toBe(12);
});

test.each([
  ["pwdAccountLockedTime: 20250101120000Z", true],
  ["nsaccountlock: TRUE", true],
  ["userPassword: {CRYPT}!$6$salt$hash", true],
  ["shadowExpire: 1", true],
  ["pwdEndTime: 20200101000000Z", true],
  ["nsAccountLock: false", false],
  ["userPassword: {CRYPT}*", false],
  ["shadowExpire: -1", false],
  ["shadowExpire: 99999", false],
])("an account with %s is disabled: %s", async (line, disabled) => {
  const { db } = await openMemoryNode();
  await convertLdif(db, person("ann", line));
  expect((await findPerson(db, "ann"))?.attributes.disabled).toBe(disabled);
});

test("groups with the same cn stay separate", async () => {
  const { db } = await openMemoryNode();
  await convertLdif(db, person("ann") + person("bob") + group("wiki", "uid=ann,ou=a") + group("bank", "uid=bob,ou=a"));
  expect([await groupsOf(db, "ann"), await groupsOf(db, "bob")]).toEqual([
    ["cn=admins,ou=wiki"],
    ["cn=admins,ou=bank"],
  ]);
});

test.each(["memberUid: ann", "member: uid=ann,ou=a"])(
  "the members of an account's own group do not inherit the groups that list the account as %s",
  async (member) => {
    const { db } = await openMemoryNode();
    const ann = person("ann", "objectClass: posixGroup\ncn: ann\ngidNumber: 7\nmemberUid: bob");
    const admins = `dn: cn=admins,ou=a\nobjectClass: posixGroup\ncn: admins\n${member}\n\n`;
    await convertLdif(db, ann + person("bob") + admins);
    expect([await groupsOf(db, "ann"), await groupsOf(db, "bob")]).toEqual([["admins", "ann"], ["ann"]]);
  },
);

test.each([
  ["two people with one uid", person("ann") + person("Ann", "", "b"), "occurs twice"],
  ["an invalid uid", person("ann") + person("a b"), "not a valid name"],
  ["a group that exists", person("ann") + group("a", "uid=ann,ou=a"), "admins"],
  ["no people", "", "no entry with a uid"],
  ["a change record", person("ann", "changetype: delete"), "changetype"],
  ["an incomplete search", `${person("ann")}search: 2\nresult: 4 Size limit exceeded\n`, "Size limit"],
  ["a lock with a change number", person("ann", "nsAccountLock;vucsn-67f7b4aa000000030000: true"), "replication"],
  ["a tombstone", person("ann") + person("bob", "objectclass: nsTombstone"), "replication"],
  ["a value from a URL", person("ann", "userPassword:< file:///password"), "userPassword"],
])("a file with %s loads nothing", async (_, ldif, message) => {
  const { admin, db } = await openMemoryNode();
  await admin.createGroup("admins");
  await expect(convertLdif(db, ldif)).rejects.toThrow(message);
  expect(await db.count()).toBe(1);
});
