import type { Uuid } from "@concordat/crdt";
import { connect, openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it } from "vitest";
import { type ApiUnderTest, openApi, problemOf } from "../testing/api-under-test.js";

/** Creates two nodes in the same domain. Only the first node has the entry. */
const apart = async (storage = memoryStorage()) => {
  const [a, b] = [await openApi(), await openApi({ storage })];
  await a.create({});
  const connection = connect(a.replica, b.replica);
  await b.replica.waitFor(a.replica.token());
  connection.disconnect();
  const { uuid } = await a.create({ title: "tea" });
  return { a, b, path: `/v1/entries/${uuid}` };
};

const statusOf = async ({ send }: ApiUnderTest, path: string): Promise<number> => (await send("GET", path)).status;

it("applies a deletion that arrived before its entry once the entry is replicated", async () => {
  const { a, b, path } = await apart();
  expect((await b.send("DELETE", path)).status).toBe(404);
  for (const _ of ["first", "again"]) expect((await b.send("DELETE", `${path}?late=true`)).status).toBe(202);
  connect(a.replica, b.replica);
  await expect.poll(() => statusOf(a, path)).toBe(410);
  expect((await b.send("DELETE", `${path}?late=true`)).status).toBe(410);
  expect((await a.replica.conflicts()).conflicts).toEqual([]);
});

it("keeps a pending deletion across a restart, but does not apply it again to a restored entry", async () => {
  const storage = memoryStorage();
  const { a, b, path } = await apart(storage);
  await b.send("DELETE", `${path}?late=true`);
  await b.replica.close();
  const again = await openApi({ storage });
  connect(a.replica, again.replica);
  await expect.poll(() => statusOf(a, path)).toBe(410);
  await a.send("PUT", path, { attributes: {}, again: true });
  await again.replica.waitFor(a.replica.token());
  await again.send("DELETE", `/v1/entries/${crypto.randomUUID()}?late=true`);
  await again.create({});
  expect(await statusOf(again, path)).toBe(200);
});

it("a pending deletion does not affect an entry that this node creates later, but a new `late` deletion does", async () => {
  const { b, path } = await apart();
  await b.send("DELETE", `${path}?late=true`);
  await b.send("PUT", path, { attributes: { title: "anew" } });
  await b.send("DELETE", `/v1/entries/${crypto.randomUUID()}?late=true`);
  await b.create({});
  expect((await b.send("DELETE", `${path}?late=true`)).status).toBe(204);
});

it("a pending deletion does not affect an entry that this node created, even after a reboot", async () => {
  const storage = memoryStorage();
  const { b, path } = await apart(storage);
  const uuid = path.slice(path.lastIndexOf("/") + 1) as Uuid;
  await b.send("DELETE", `${path}?late=true`);
  await b.replica.close();
  // Open the replica without the API, so that the pending deletion is not applied before the reboot.
  const replica = await openReplica({ storage });
  await replica.create({ title: "created here" }, { uuid });
  await replica.close();
  storage.marker?.write("");
  const rebooted = await openApi({ storage });
  await rebooted.create({});
  expect(await statusOf(rebooted, path)).toBe(200);
});

it("rejects an invalid `late` parameter, and a `late` deletion that has a precondition", async () => {
  const { b, path } = await apart();
  const answers = [
    b.send("DELETE", `${path}?late=1`),
    b.send("DELETE", `${path}?late=true`, undefined, { "If-Match": "*" }),
  ];
  for (const answer of answers) expect(await problemOf(await answer)).toMatchObject({ code: "invalid_parameter" });
});
