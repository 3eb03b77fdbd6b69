import type { Uuid } from "@concordat/crdt";
import { connect } from "@concordat/replica";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import type { ConflictJson, ConflictPageJson } from "../conflict/conflict-json.js";
import { type ApiUnderTest, openApi, problemOf } from "../testing/api-under-test.js";

/**
 * Creates two nodes in the same domain that applied `left` and `right` while disconnected, and have since synchronised.
 */
const apart = async (
  shared: Readonly<Record<string, unknown>>,
  left: (api: ApiUnderTest, uuid: string) => Promise<unknown>,
  right: (api: ApiUnderTest, uuid: string) => Promise<unknown>,
): Promise<{ a: ApiUnderTest; b: ApiUnderTest; uuid: string }> => {
  const [a, b] = [await openApi(), await openApi()];
  const { uuid } = await a.create(shared);
  const before = connect(a.replica, b.replica);
  await vi.waitFor(async () => expect(await b.replica.get(uuid as Uuid)).toBeDefined());
  before.disconnect();
  await left(a, uuid);
  await right(b, uuid);
  connect(a.replica, b.replica);
  await vi.waitFor(async () => expect(await a.replica.digest()).toEqual(await b.replica.digest()));
  return { a, b, uuid };
};

const patched = (title: string | null) => (api: ApiUnderTest, uuid: string) =>
  api.send("PATCH", `/v1/entries/${uuid}`, { attributes: { title } });

const deleted = (api: ApiUnderTest, uuid: string) => api.send("DELETE", `/v1/entries/${uuid}`);

const listed = async ({ send }: ApiUnderTest): Promise<readonly ConflictJson[]> =>
  ((await (await send("GET", "/v1/conflicts")).json()) as ConflictPageJson).conflicts;

describe("references to a deleted entry", () => {
  const ASSAM = { name: "Assam", tags: ["black", "strong"], stock: 7 };
  const attributes = {
    name: { unique: true },
    tags: { merge: "set" },
    stock: { merge: "counter" },
    product: { reference: true },
  } as const;

  const meet = async (a: ApiUnderTest, b: ApiUnderTest): Promise<void> => {
    const connection = connect(a.replica, b.replica);
    await vi.waitFor(async () => expect(await a.replica.digest()).toEqual(await b.replica.digest()), 10_000);
    connection.disconnect();
  };

  /** Creates two nodes that both have a product and two orders for it. */
  const openShop = async () => {
    const [a, b] = [await openApi({ attributes }), await openApi({ attributes })];
    const tea = (await a.create(ASSAM)).uuid as Uuid;
    const order = (await a.create({ product: tea })).uuid as Uuid;
    await a.create({ product: tea });
    await meet(a, b);
    const bringBack = ({ send }: ApiUnderTest, id = `reference.${tea}`) =>
      send("POST", `/v1/conflicts/${id}/resolve`, { action: "bring-back" });
    return { a, b, tea, order, bringBack };
  };

  it("reference conflicts include the deleted target once per page, and it can be restored under its UUID", async () => {
    const { a, b, tea, order, bringBack } = await openShop();
    await deleted(b, tea);
    await meet(a, b);
    const [first, second] = await listed(a);
    const target = { uuid: tea, server: b.replica.serverUuid, attributes: ASSAM };
    expect(first).toMatchObject({ target, resolutions: ["keep-winner", "bring-back"] });
    expect(second).not.toHaveProperty("target");
    expect(await (await a.send("GET", `/v1/conflicts/${second?.id}`)).json()).toMatchObject({ target });
    expect(await (await bringBack(a)).json()).toEqual({ resolved: `reference.${tea}`, uuid: tea });
    await meet(a, b);
    expect((await b.replica.get(tea))?.attributes).toEqual(ASSAM);
    expect((await b.replica.get(order))?.attributes).toEqual({ product: tea });
    expect(await listed(b)).toEqual([]);
  });

  it("repeatedly restoring an entry on two nodes yields a single entry and does not double its counter", async () => {
    const { a, b, tea, bringBack } = await openShop();
    for (const stock of [9, 11]) {
      await deleted(a, tea);
      await meet(a, b);
      for (const node of [a, b]) {
        expect((await bringBack(node, (await listed(node))[1]?.id)).status).toBe(200);
        await node.replica.modify(tea, { stock: { increment: 1 } });
      }
      await meet(a, b);
      for (const node of [a, b]) {
        expect((await node.replica.list()).entries.filter((entry) => entry.attributes.name)).toMatchObject([
          { uuid: tea, attributes: { ...ASSAM, stock } },
        ]);
        expect(await listed(node)).toEqual([]);
      }
    }
  });

  it("restoring a deleted entry also restores an update that the deletion discarded, and resolves that conflict", async () => {
    const { a, b, tea, bringBack } = await openShop();
    await deleted(a, tea);
    await b.replica.modify(tea, { stock: { increment: 3 } });
    await meet(a, b);
    await bringBack(a);
    expect((await a.replica.get(tea))?.attributes).toEqual({ ...ASSAM, stock: 10 });
    expect(await listed(a)).toEqual([]);
  });

  it("a purged entry cannot be restored, and the error says why", async () => {
    vi.useFakeTimers({ toFake: ["Date"] });
    onTestFinished(() => void vi.useRealTimers());
    const { a, b, tea, bringBack } = await openShop();
    await deleted(a, tea);
    await meet(a, b);
    vi.setSystemTime(Date.now() + 30 * 24 * 3_600_000);
    for (const node of [a, b]) await node.create({});
    await meet(a, b);
    expect(await a.replica.purge()).toMatchObject({ kind: "purged", entries: 1 });
    expect((await listed(a))[0]).not.toHaveProperty("target");
    expect(await problemOf(await bringBack(a))).toMatchObject({
      status: 422,
      code: "invalid_change",
      detail: expect.stringContaining("purged"),
    });
  });
});

describe("/v1/conflicts", () => {
  it("the conflict list is empty when there are no conflicts", async () => {
    const { send } = await openApi();
    expect(await (await send("GET", "/v1/conflicts")).json()).toEqual({ conflicts: [] });
  });

  it("lists an overwrite conflict on both nodes, and returns it by ID", async () => {
    const { a, b, uuid } = await apart({ title: "first" }, patched("by a"), patched("by b"));
    const [conflict] = await listed(a);
    expect(conflict).toEqual({
      id: `overwrite.${uuid}.title`,
      cause: expect.stringContaining(b.replica.serverUuid),
      kind: "overwrite",
      uuid,
      attribute: "title",
      message: expect.stringContaining("written concurrently"),
      winner: { uuid, writtenAt: expect.stringMatching(/Z$/), server: b.replica.serverUuid, value: "by b" },
      losers: [{ uuid, writtenAt: expect.stringMatching(/Z$/), server: a.replica.serverUuid, value: "by a" }],
      resolutions: ["keep-winner", "keep-loser", "restore"],
    });
    expect(await listed(b)).toEqual([conflict]);
    expect(await (await b.send("GET", `/v1/conflicts/${conflict?.id}`)).json()).toEqual(conflict);
  });

  it("marks one side of a conflict as removed if that write removed the attribute", async () => {
    const { a } = await apart({ title: "first" }, patched("by a"), patched(null));
    const [conflict] = await listed(a);
    expect(conflict?.winner).toMatchObject({ removed: true });
    expect(conflict?.winner).not.toHaveProperty("value");
  });

  it("resolves a conflict on every node", async () => {
    const { a, b, uuid } = await apart({ title: "first" }, patched("by a"), patched("by b"));
    const response = await a.send("POST", `/v1/conflicts/overwrite.${uuid}.title/resolve`, { action: "keep-loser" });
    expect(response.headers.get("Concordat-Token")).toBe(a.replica.token());
    expect(await response.json()).toEqual({ resolved: `overwrite.${uuid}.title`, uuid });
    await vi.waitFor(async () => expect(await listed(b)).toEqual([]));
    expect((await b.replica.get(uuid as Uuid))?.attributes).toEqual({ title: "by a" });
  });

  it("lists the changes that a deletion discarded, and restores them", async () => {
    const { a, b, uuid } = await apart({ title: "first", note: "kept" }, deleted, patched("changed"));
    const [conflict] = await listed(b);
    expect(conflict).toMatchObject({
      id: `deletion.${uuid}`,
      winner: { deleted: true, server: a.replica.serverUuid },
      losers: [{ attributes: { title: "changed", note: "kept" }, server: b.replica.serverUuid }],
    });
    const response = await b.send("POST", `/v1/conflicts/${conflict?.id}/resolve`, { action: "restore" });
    const { uuid: restored } = (await response.json()) as { uuid: string };
    const { attributes } = (await (await b.send("GET", `/v1/entries/${restored}`)).json()) as { attributes: unknown };
    expect(attributes).toEqual({ title: "changed", note: "kept" });
    expect(await listed(b)).toEqual([]);
  });

  it("merges two entries that were created concurrently with the same UUID", async () => {
    const path = "/v1/entries/3f2b8c1e-9d4a-4e6f-8a7b-5c0d1e2f3a4b";
    const put = (attributes: object) => (api: ApiUnderTest) => api.send("PUT", path, { attributes });
    const { a } = await apart({}, put({ title: "earlier", note: "kept" }), put({ title: "later" }));
    const { attributes } = (await (await a.send("GET", path)).json()) as { attributes: unknown };
    expect(attributes).toEqual({ title: "later", note: "kept" });
    expect(await listed(a)).toMatchObject([{ kind: "overwrite", attribute: "title" }]);
    const { entries } = (await (await a.send("GET", "/v1/entries")).json()) as { entries: { uuid: string }[] };
    expect(entries.filter(({ uuid }) => path.endsWith(uuid))).toHaveLength(1);
    expect(entries).toHaveLength(2);
  });

  it("resolves all conflicts that share a `cause` ID with a single request", async () => {
    const both = (text: string) => (api: ApiUnderTest, uuid: string) =>
      api.send("PATCH", `/v1/entries/${uuid}`, { attributes: { title: text, note: text } });
    const { a, uuid } = await apart({ title: "first" }, both("a"), both("b"));
    const [{ cause = "" } = {}, ...others] = await listed(a);
    const page = (await (await a.send("GET", `/v1/conflicts?cause=${cause}`)).json()) as ConflictPageJson;
    expect([page.conflicts.length, others.map((one) => one.cause)]).toEqual([2, [cause]]);
    const response = await a.send("POST", `/v1/conflicts/${cause}/resolve`, { action: "keep-loser" });
    expect(await response.json()).toEqual({ resolved: cause });
    expect(await listed(a)).toEqual([]);
    expect((await a.replica.get(uuid as Uuid))?.attributes).toEqual({ title: "a", note: "a" });
  });

  it("paginates the conflict list", async () => {
    const both = (text: string) => (api: ApiUnderTest, uuid: string) =>
      api.send("PATCH", `/v1/entries/${uuid}`, { attributes: { title: text, note: text } });
    const { a } = await apart({ title: "first" }, both("a"), both("b"));
    const page = (await (await a.send("GET", "/v1/conflicts?limit=1")).json()) as ConflictPageJson;
    expect(page.conflicts).toHaveLength(1);
    const rest = (await (await a.send("GET", `/v1/conflicts?after=${page.next}`)).json()) as ConflictPageJson;
    expect([...page.conflicts, ...rest.conflicts]).toEqual(await listed(a));
    expect(rest.next).toBeUndefined();
  });

  it.each([
    ["GET", "/v1/conflicts/nonsense", undefined, 404, "conflict_not_found"],
    ["POST", "/v1/conflicts/nonsense/resolve", { action: "restore" }, 404, "conflict_not_found"],
    ["POST", "/v1/conflicts/nonsense/resolve", { action: "guess" }, 422, "invalid_body"],
    ["POST", "/v1/conflicts/nonsense/resolve", { action: "restore", loser: -1 }, 422, "invalid_body"],
    ["POST", "/v1/conflicts/nonsense/resolve", { action: "restore", who: 1 }, 422, "invalid_body"],
    ["GET", "/v1/conflicts?limit=0", undefined, 400, "invalid_parameter"],
    ["GET", "/v1/conflicts?kind=x", undefined, 400, "invalid_parameter"],
    ["DELETE", "/v1/conflicts", undefined, 405, "method_not_allowed"],
  ])("%s %s with %j responds with %i %s", async (method, path, body, status, code) => {
    const { send } = await openApi();
    expect(await problemOf(await send(method, path, body))).toMatchObject({ status, code });
  });

  it("rejects a resolution whose `loser` index is out of range", async () => {
    const { a, uuid } = await apart({ title: "first" }, patched("by a"), patched("by b"));
    const body = { action: "keep-loser", loser: 1 };
    expect(await problemOf(await a.send("POST", `/v1/conflicts/overwrite.${uuid}.title/resolve`, body))).toMatchObject({
      status: 422,
      code: "invalid_change",
    });
  });
});
