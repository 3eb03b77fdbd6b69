// Checks the exchanges, the test vectors and the tables of the client protocol's page.
import { readFileSync } from "node:fs";
import { bucketSums, type EntryRow } from "@concordat/client/protocol";
import { expect, onTestFinished, test } from "vitest";
import { oneDevice } from "../testing/one-device.js";
import { ask, type Members } from "../testing/plain-client.js";
import { SyncWorld } from "../testing/sync-world.js";

const readText = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");

const PAGE = readText("../../../../spec/client-protocol.md");

const setUp = async () => {
  const world = new SyncWorld();
  onTestFinished(() => world.close());
  world.grant("zoë", ["north"]);
  return { world, node: await world.addNode() };
};

const readVector = <Input>(name: string): readonly [input: Input, result: string] => {
  const [, input = "", result = ""] = new RegExp(`\\| ${name} \\| \`(.+)\` \\| \`(.+)\` \\|`).exec(PAGE) ?? [];
  return [JSON.parse(input), JSON.parse(result)];
};

test("the route answers each request on the page with the response on the page", async () => {
  const { world, node } = await setUp();
  const chosen = new Map<unknown, unknown>();
  /** Gives each new name in angle brackets the value that the node has chosen. */
  const bind = (documented: unknown, actual: unknown): void => {
    if (typeof documented === "object")
      for (const [key, member] of Object.entries(documented ?? {})) bind(member, Object(actual)[key]);
    else if (String(documented).startsWith("<") && !chosen.has(documented)) chosen.set(documented, actual);
  };
  const fill = (text: string): Members => JSON.parse(text, (_, value: unknown) => chosen.get(value) ?? value);
  const steps = PAGE.matchAll(/<!-- node: (.+) -->|```json request\n([^`]+)```\s+```json response\n([^`]+)```/g);
  let restore: (() => Promise<unknown>) | undefined;
  for (const [, action, request, response] of steps) {
    if (action === "back up") restore = await node.backUp();
    if (action === "restore") await restore?.();
    if (request === undefined || response === undefined) continue;
    world.nowMs = Number(fill(response).nowMicros) / 1_000;
    const actual = await (await node.post("zoë", {}, { body: JSON.stringify(fill(request)) })).json();
    bind(JSON.parse(response), actual);
    expect(actual, request).toEqual(fill(response));
  }
  expect(node.db.status().losses).toMatchObject([{ gaps: [{ user: "zoë", first: 3, last: 4 }] }]);
});

test("the route accepts the vectors for a UUID, a digest and a deletion", async () => {
  const { node } = await setUp();
  const [[, user, salt], uuid] = readVector<[string, string, string]>("Entry UUID");
  const [[hashed, attributes], hash] = readVector<[string, Members]>("Deletion hash");
  const [title, digest] = readVector<string>("Value digest");
  const changes = Object.fromEntries(
    Object.entries(attributes).map(([name, value]) => [
      name,
      typeof value === "object" ? { merge: "map", set: value, remove: [], seen: {} } : { merge: "register", value },
    ]),
  );
  const writes = [
    { op: "create", salt, changes },
    { op: "modify", changes: { title: { merge: "register", value: "Tea", seen: { $object: digest } } } },
    { op: "modify", changes: { title: { merge: "register", value: title, seen: "Tea" } } },
    { op: "delete", uuid: hashed, changes: {}, seen: { task: hash } },
  ].map((operation, at) => ({ number: at + 1, nonce: at, operations: [{ kind: "task", uuid, ...operation }] }));
  expect(await (await node.post(user, { writes })).json()).toMatchObject({ last: 4, parts: [] });
});

test("the route accepts sums that are computed like the vector", async () => {
  const [entries, result] = readVector<EntryRow[]>("Sums of two buckets");
  expect(bucketSums(entries, 2)).toBe(result);
  const { node } = await oneDevice(5);
  const sums = [["north", "task", bucketSums((await ask(node, {})).parts[0]?.entries ?? [], 2)]];
  const { parts } = await ask(node, { pageBytes: 1_000, tags: [["north", "task", "?"]], sums });
  expect(parts).toMatchObject([{ entries: [], replaces: { count: 2, buckets: [] } }]);
});

test("a device that only uploads can tell its responses from a pass", async () => {
  const { node } = await oneDevice(1);
  const writes = [{ number: 1, nonce: 1, operations: [] }];
  expect(await ask(node, { pageBytes: 0, writes })).toMatchObject({ last: 1, parts: [], more: [], remaining: 1 });
});

test.for([
  ["Operation", "Operation"],
  ["Request", "SyncRequest"],
  ["Write", "Write"],
  ["Response", "SyncResponse"],
  ["Rejection", "RejectionReason"],
  ["Part", "PartChange"],
  ["Entry", "EntryRow"],
])("the table %s has the members of %s, and marks the optional ones", ([heading, type]) => {
  const table = PAGE.split(`### ${heading}\n`)[1]?.split("\n#")[0];
  const declaration = readText("../../../client/src/api/messages.ts").split(`interface ${type} {`)[1]?.split("\n}")[0];
  const declared = declaration?.match(/(?<=^ {2}readonly )\w+\??/gm) ?? [];
  expect(table?.match(/(?<=^\| `)\w+\??/gm)?.sort()).toEqual(declared.sort());
});
