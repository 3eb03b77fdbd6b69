import { defineKinds } from "@concordat/replica";
import { expect, onTestFinished, test } from "vitest";
import { KINDS } from "../testing/board-kinds.js";
import { SyncWorld } from "../testing/sync-world.js";

const kinds = defineKinds({
  ...KINDS,
  renamed: { team: { type: "string", stored: "area" } },
  reply: { comment: { reference: "comment", belongs: "cascade" } },
  memo: { task: { reference: "task" } },
  page: { memo: { reference: "memo", belongs: "cascade" } },
});
const rule = () => false;
const grant = { reads: ["north"], writes: ["north"], kinds: ["task"] };

/** Returns the warnings that the requests of two users with these rights cause. Each request has to succeed. */
const warningsFor = async (rights: object, { isSite = false } = {}) => {
  const world = new SyncWorld({ replica: { kinds, area: "area" } });
  onTestFinished(() => world.close());
  const hub = await world.addNode();
  await hub.db.kinds.project.create({ area: "north" });
  const node = isSite ? await world.addNode({ site: { reads: ["north"], writes: ["north"] } }) : hub;
  for (const user of ["ann", "bob", "ann"]) {
    world.grant(user, ["north"], rights);
    Object.defineProperty(world.rights.get(user), "cart", { enumerable: true, get: () => expect.unreachable() });
    expect((await node.post(user, {})).status).toBe(200);
  }
  return world.logged;
};

test.for<[string, object, string]>([
  ["a wildcard in reads", { reads: ["*"] }, '"*"'],
  ["a pattern in a grant's writes", { grants: [{ ...grant, writes: ["shop-*"] }] }, '"shop-*"'],
  ["a kind without an area", { kinds: ["task", "memo"] }, '"memo"'],
  ["a child of a kind without an area", { grants: [{ reads: ["north"], kinds: ["page"] }] }, '"page"'],
])("the route warns once about %s", async ([, rights, named]) => {
  expect(await warningsFor(rights)).toEqual([expect.stringContaining(named)]);
});

test.for<[string, object]>([
  ["a session in the rights", { allowed: true, allow: ["*"], save: rule, reload: rule, follows: rule, all: rule }],
  ["a session's data", { attributes: { role: "clerk" }, filter: "open", readOnly: undefined }],
  ["kinds that rename or inherit their area", { kinds: ["renamed", "comment", "reply"] }],
])("the route does not warn about %s", async ([, rights]) => {
  expect(await warningsFor(rights)).toEqual([]);
});

test.for<[string, object, string]>([
  ["allows inside a grant", { grants: [{ ...grant, allows: rule }] }, '"allows"'],
  ["a second rule inside a grant", { allows: () => true, grants: [{ ...grant, allows: rule }] }, '"allows"'],
  ["a grant's inherited rule", { grants: [Object.assign(Object.create({ allows: rule }), grant)] }, '"allows"'],
  ["a misspelt member of a grant", { grants: [{ ...grant, ondemand: true }] }, '"onDemand"?'],
  ...["allow", "where", "attributes", "readOnly"].map((name): [string, object, string] => [
    `${name} inside a grant`,
    { grants: [{ ...grant, [name]: true }] },
    `"${name}"`,
  ]),
  ...["allow", "alows", "allowed", "Allows", "allowWrite", "deny", "filter"].map((name): [string, object, string] => [
    `the function ${name}`,
    { allows: () => true, [name]: rule },
    `"${name}"`,
  ]),
  ...["readOnly", "read_only", "isReadOnly", "readOnlyKinds", "onDemand", "where"].map(
    (name): [string, object, string] => [`${name} at the top level`, { [name]: true }, `"${name}"`],
  ),
  ["onDemand without subscriptionsOf", { grants: [{ ...grant, onDemand: true }] }, '"subscriptionsOf"'],
])("the route fails instead of ignoring %s", async ([, rights, named]) => {
  const errors: unknown[] = [];
  const world = new SyncWorld({ replica: { kinds, area: "area" }, sync: { onError: (error) => errors.push(error) } });
  onTestFinished(() => world.close());
  const node = await world.addNode();
  const uuid = await node.db.kinds.task.create({ area: "north", title: "Tea" });
  world.grant("ann", ["north"], rights);
  const writes = [{ number: 1, nonce: 1, operations: [{ op: "delete", kind: "task", uuid }] }];
  expect((await node.post("ann", { writes })).status).toBe(500);
  expect(errors).toMatchObject([{ message: expect.stringContaining(named) }]);
  expect(await node.db.kinds.task.count()).toBe(1);
});

test("a site does not warn about a kind without an area, because it gives new entries its own area", async () => {
  expect(await warningsFor({ kinds: ["memo"] }, { isSite: true })).toEqual([]);
});
