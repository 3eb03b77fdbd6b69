import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ConflictJson, ConflictPageJson, EntryJson } from "@concordat/http-api/json";
import { beforeAll, describe, expect, it } from "vitest";
import { parsedLines } from "../released/shown-node.js";
import { eventually } from "../testing/eventually.js";
import { converge, type TestNode } from "../testing/node.js";
import { createNode, createSyncedPair } from "../testing/nodes.js";

/** Two daemons in one domain. Each test resolves the conflicts that it causes. */
let pair: readonly [TestNode, TestNode];
let a: TestNode;
let b: TestNode;

beforeAll(async () => {
  pair = await createSyncedPair(
    "",
    '[attributes.name]\nunique = true\n[attributes.member]\nmerge = "set"\nreference = true\n',
  );
  [a, b] = pair;
});

/** Runs both functions while the nodes are disconnected, and then reconnects the nodes. */
const apart = async (first: () => Promise<unknown>, second: () => Promise<unknown>): Promise<void> => {
  await Promise.all([a.pause(b), b.pause(a)]);
  await first();
  await second();
  await Promise.all([a.resume(b), b.resume(a)]);
  await converge(a, b);
};

const succeeds = async (node: TestNode, ...args: string[]): Promise<string> => {
  const { exitCode, stdout, stderr } = await node.run(...args);
  if (exitCode !== 0) throw new Error(`${args.join(" ")} exited with ${exitCode}: ${stderr}`);
  return stdout + stderr;
};

const listed = async (node: TestNode): Promise<ConflictJson[]> => {
  const { stdout } = await node.run("conflicts", "list", "--json");
  return stdout
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line) as ConflictJson);
};

const pageOf = (node: TestNode): Promise<ConflictPageJson> => node.ask("GET", "/v1/conflicts");

/** Lists the conflicts over HTTP, and checks that each can also be fetched by its ID. */
const listedOverHttp = async (node: TestNode): Promise<ConflictJson[]> => {
  const { conflicts } = await pageOf(node);
  for (const conflict of conflicts) expect(await node.ask("GET", `/v1/conflicts/${conflict.id}`)).toEqual(conflict);
  return [...conflicts];
};

/** Checks that both nodes list the same single conflict, on the command line and over HTTP, and returns it. */
const listedOnBoth = async (): Promise<ConflictJson> => {
  const [conflict, ...others] = await listed(a);
  expect(others).toEqual([]);
  expect(await listed(b)).toEqual([conflict]);
  for (const node of pair) expect(await listedOverHttp(node)).toEqual([conflict]);
  if (conflict === undefined) throw new Error("nothing is listed");
  expect(await a.json("conflicts", "show", conflict.id)).toEqual(conflict);
  return conflict;
};

const goneOnBoth = (): Promise<unknown> =>
  eventually(
    () => Promise.all(pair.map(pageOf)),
    (pages) => pages.every(({ conflicts }) => conflicts.length === 0),
  );

/** Returns the attributes of all entries whose note is "of NAME". */
const notedBy = async (node: TestNode, name: string): Promise<Record<string, unknown>[]> =>
  (parsedLines(await node.export()) as EntryJson[])
    .map(({ attributes }) => attributes as Record<string, unknown>)
    .filter(({ note }) => note === `of ${name}`);

describe("concordat conflicts", () => {
  it("resolves several conflicts with one command, selected by ID, by kind or with --all", async () => {
    const uuids: string[] = [];
    for (let count = 0; count < 6; count += 1) uuids.push(await a.put({ title: "first" }));
    await converge(a, b);
    const titled = (node: TestNode) => async () => {
      for (const uuid of uuids) await node.patch(uuid, { title: `by ${node.origin}` });
    };
    await apart(titled(a), titled(b));
    const [first, second, third] = await listed(a);
    const ids = [first?.id ?? "", second?.id ?? ""];
    expect(await succeeds(a, "conflicts", "resolve", ...ids, "--keep", "winner")).toContain("Resolved 2 conflicts");
    expect(await succeeds(a, "conflicts", "resolve", third?.id ?? "", "--keep", "winner")).toContain("See entry");
    expect(await succeeds(a, "conflicts", "resolve", "--kind", "unique", "--keep", "winner")).toContain("no conflict");
    expect(await a.run("conflicts", "resolve", "--keep", "winner")).toMatchObject({ exitCode: 2 });
    expect(await a.run("conflicts", "resolve", ...ids, "--all", "--keep", "winner")).toMatchObject({ exitCode: 2 });
    expect(await succeeds(a, "conflicts", "resolve", "--all", "--keep", "loser")).toContain("Resolved 3 conflicts");
    await goneOnBoth();
    await converge(a, b);
  });

  it("lists a concurrent overwrite as a conflict on both nodes until either node resolves it", async () => {
    const uuid = await a.put({ title: "first" });
    await converge(a, b);
    await apart(
      () => a.patch(uuid, { title: "by a" }),
      () => b.patch(uuid, { title: "by b" }),
    );
    const conflict = await listedOnBoth();
    expect(conflict).toMatchObject({ kind: "overwrite", winner: { value: "by b" }, losers: [{ value: "by a" }] });
    const shown = await succeeds(b, "conflicts", "show", conflict.id);
    for (const text of [a.origin, "this node", '"by a"', '"by b"', `conflicts resolve ${conflict.id} --keep loser`]) {
      expect(shown).toContain(text);
    }
    expect(await succeeds(a, "conflicts", "list")).toContain(conflict.id);
    expect(shown).toContain(`${uuid} (by b)`);
    await succeeds(b, "conflicts", "resolve", `overwrite.${uuid.slice(-8)}.title`, "--keep", "loser");
    await goneOnBoth();
    await converge(a, b);
    expect((await a.entry(uuid)).attributes).toEqual({ title: "by a" });
    expect(await succeeds(a, "conflicts", "list")).toContain("There are no conflicts");
  });

  it("preserves an update that was discarded by a concurrent deletion, and can restore the updated entry", async () => {
    const uuid = await a.put({ title: "first", note: "kept" });
    await converge(a, b);
    await apart(
      () => a.remove(uuid),
      () => b.patch(uuid, { title: "changed" }),
    );
    const conflict = await listedOnBoth();
    expect(conflict).toMatchObject({ kind: "deletion", winner: { deleted: true } });
    expect(await a.json("conflicts", "resolve", conflict.id, "--restore")).toMatchObject({ uuid });
    await goneOnBoth();
    await converge(a, b);
    expect((await b.entry(uuid)).attributes).toEqual({ title: "changed", note: "kept" });
  });

  it("reports the unique values that are omitted when an entry is restored or copied", async () => {
    const [deleted, edited] = [await a.put({ name: "Taken", title: "first" }), await a.put({ name: "Original" })];
    await converge(a, b);
    await apart(
      async () => {
        await a.remove(deleted);
        await a.put({ name: "Taken" });
        await a.patch(edited, { title: "by a" });
      },
      async () => {
        await b.patch(deleted, { title: "changed" });
        await b.patch(edited, { title: "by b" });
      },
    );
    const deletion = (await listed(a)).find(({ kind }) => kind === "deletion");
    expect(await succeeds(a, "conflicts", "resolve", deletion?.id ?? "", "--keep", "loser")).toContain(
      `Entry ${deleted} was restored without "Taken" in "name", because the value must be unique`,
    );
    expect(await succeeds(a, "conflicts", "resolve", "--kind", "overwrite", "--restore")).toMatch(
      /^Resolved 1 conflict\.\nEntry \S+ was created without "Original" in "name", because[^\n]+\n$/,
    );
    await goneOnBoth();
  });

  it("merges entries that two nodes created with the same UUID into one entry", async () => {
    const path = "/v1/entries/3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";
    await apart(
      () => a.ask("PUT", path, { attributes: { title: "earlier", note: "of a" } }),
      () => b.ask("PUT", path, { attributes: { title: "later" } }),
    );
    const conflict = await listedOnBoth();
    expect(conflict).toMatchObject({ kind: "overwrite", winner: { value: "later" }, losers: [{ value: "earlier" }] });
    for (const node of pair) expect(await notedBy(node, "a")).toEqual([{ title: "later", note: "of a" }]);
    await succeeds(b, "conflicts", "resolve", conflict.id, "--keep", "loser");
    await goneOnBoth();
    await converge(a, b);
    for (const node of pair) expect(await notedBy(node, "a")).toEqual([{ title: "earlier", note: "of a" }]);
  });

  it("does not duplicate rows when two nodes import the same file", async () => {
    const file = join(a.directory, "people.csv");
    await writeFile(file, "id,title,note\n1,Ada,of both\n2,Bob,of both\n");
    const load = (node: TestNode) => () => succeeds(node, "import", file, "--no-key", "--yes");
    await apart(load(a), load(b));
    for (const node of pair)
      expect((await notedBy(node, "both")).map(({ title }) => title).sort()).toEqual(["Ada", "Bob"]);
    await goneOnBoth();
  });

  it("resolves a uniqueness conflict in favour of the first entry, and can reassign the value to the other entry", async () => {
    let first = "";
    let second = "";
    await apart(
      async () => {
        first = await a.put({ name: "root" });
      },
      async () => {
        second = await b.put({ name: "root" });
      },
    );
    const conflict = await listedOnBoth();
    expect(conflict).toMatchObject({
      kind: "unique",
      attribute: "name",
      winner: { uuid: first, value: "root" },
      losers: [{ uuid: second, value: "root" }],
    });
    for (const node of pair) {
      expect(await node.entry(second)).toMatchObject({ attributes: { name: "root" } });
    }
    await succeeds(a, "conflicts", "resolve", conflict.id, "--keep", "loser");
    await goneOnBoth();
    await converge(a, b);
    expect((await b.entry(second)).attributes).toEqual({ name: "root" });
    expect((await b.entry(first)).attributes).toEqual({});
  });

  it("hides a reference to an entry that another node deleted, and exposes the reference once the entry exists again", async () => {
    const target = await a.put({ title: "target" });
    const group = await a.put({ title: "group" });
    await converge(a, b);
    await apart(
      () => a.remove(target),
      () => b.patch(group, { member: [target] }),
    );
    const conflict = await listedOnBoth();
    expect(conflict).toMatchObject({
      kind: "reference",
      uuid: group,
      attribute: "member",
      losers: [{ value: target }],
    });
    for (const node of pair) {
      const { attributes, hidden } = await node.entry(group);
      expect([attributes.title, attributes.member ?? [], hidden]).toEqual(["group", [], ["member"]]);
    }
    await succeeds(b, "conflicts", "resolve", conflict.id, "--keep", "winner");
    await goneOnBoth();
    await converge(a, b);
    expect(await a.entry(group)).not.toHaveProperty("hidden");
  });

  it("prints the values of a deleted entry and the command that restores it", async () => {
    const target = await a.put({ title: "Assam" });
    const groups = [await a.put({ member: [target] }), await a.put({ member: [target] })];
    await a.remove(target);
    await converge(a, b);
    const shown = await succeeds(b, "conflicts", "show", `reference.${target}`);
    expect(shown).toContain('contained {"title":"Assam"}');
    const [, printed = ""] = /^ +concordat (conflicts resolve .* --bring-back)/m.exec(shown) ?? [];
    await succeeds(b, ...printed.split(" "));
    await goneOnBoth();
    expect((await a.entry(target)).attributes).toEqual({ title: "Assam" });
    for (const group of groups) expect((await a.entry(group)).attributes).toEqual({ member: [target] });
  });

  it("groups conflicts with the same cause, and prints one command that resolves them all", async () => {
    const target = await a.put({ title: "gone" });
    const groups = [await a.put({ member: [target] }), await a.put({ member: [target] })];
    await a.remove(target);
    await converge(a, b);
    const list = await succeeds(b, "conflicts", "list");
    const [, cause = ""] = /(reference\.\S+) +2 conflicts/.exec(list) ?? [];
    const shown = await succeeds(b, "conflicts", "show", cause);
    for (const group of groups) expect(shown).toContain(group);
    const [, printed = ""] = /^ +concordat (conflicts resolve .* --keep winner)/m.exec(shown) ?? [];
    await succeeds(b, ...printed.split(" "));
    await goneOnBoth();
    for (const group of groups) expect((await b.entry(group)).attributes).toEqual({});
  });

  it("both nodes list a missing required attribute as a conflict until a write sets the attribute", async () => {
    const uuid = await a.put({ title: "of no kind" });
    await converge(a, b);
    for (const node of pair) {
      await node.editConfig((text) => `${text}\n[attributes.kind]\nrequired = true\n`);
      await node.reload();
    }
    const listedInvalid = (await listed(a)).filter((conflict) => conflict.uuid === uuid);
    expect(listedInvalid).toMatchObject([{ kind: "invalid", losers: [{ uuid, attributes: { title: "of no kind" } }] }]);
    expect(await listed(b)).toEqual(await listed(a));
    for (const node of pair) expect(await listedOverHttp(node)).toEqual(await listed(node));
    expect(await succeeds(b, "conflicts", "show", `invalid.${uuid}`)).toContain("Correct the entry");
    for (const { uuid: other } of await listed(a)) await a.patch(other, { kind: "here" });
    await goneOnBoth();
  });

  it("exits with 2 for a missing or invalid --keep, 1 for an unknown conflict, and 3 if no daemon is running", async () => {
    expect((await (await createNode()).run("conflicts", "list")).exitCode).toBe(3);
    expect((await a.run("conflicts", "resolve", "overwrite.x")).exitCode).toBe(2);
    expect((await a.run("conflicts", "resolve", "overwrite.x", "--keep", "both")).exitCode).toBe(2);
    const unknown = await a.run("conflicts", "show", "overwrite.x");
    expect(unknown.exitCode).toBe(1);
    expect(unknown.stderr).toContain("Conflict overwrite.x does not exist");
  });
});

it("`entry get` shows which node wrote each value", async () => {
  const uuid = await a.put({ kind: "room", title: "written here", floor: 1 });
  await converge(a, b);
  await b.patch(uuid, { floor: 2 });
  await converge(a, b);
  const at = expect.stringMatching(/Z$/);
  expect(JSON.parse(await succeeds(a, "entry", "get", uuid))).toMatchObject({
    attributes: { title: "written here", floor: 2 },
    written: { title: { at, on: "this node" }, floor: { at, on: b.origin } },
  });
});
