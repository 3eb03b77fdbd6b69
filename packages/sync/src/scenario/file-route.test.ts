// Tests the file requests of the sync route with handcrafted requests.
import { REMOVE } from "@concordat/replica";
import { expect, test, vi } from "vitest";
import { photoWorld, storedFile } from "../testing/photo-world.js";

const open = async (...options: Parameters<typeof photoWorld>) => {
  const all = await photoWorld(...options);
  const send = (method: string, headers = {}, body: RequestInit["body"] = null, query = "") => {
    const init = { method, headers: { "x-session": "ann", ...headers }, body, duplex: "half" } as const;
    return all.node.handle(new Request(`http://localhost/sync?entry=${all.id}&file=image${query}`, init));
  };
  const statusOf = async (...request: Parameters<typeof send>) => (await send(...request)).status;
  return { ...all, send, statusOf };
};

const lazyBody = (pull: (controller: ReadableStreamDefaultController) => void) =>
  new ReadableStream({ pull }, { highWaterMark: 0 });

test("rights, the declared size and the memory limit are checked before the body is read", async () => {
  const { statusOf, world } = await open({ limits: { bodyBytesMax: 100_000 } });
  world.grant("stranger", ["south"]);
  world.grant("reader", ["north"], { writes: [] });
  const pull = vi.fn();
  const cases = [
    [401, { "x-session": "" }, ""],
    [404, { "x-session": "stranger" }, ""],
    [403, { "x-session": "reader" }, ""],
    [403, {}, "&user=bob"],
    [413, { "content-length": "4000001" }, ""],
    [503, { "content-length": "90000" }, ""],
    [412, { "if-match": '"1"' }, "&sha256=2"],
    [422, {}, "&file=text"],
    [400, {}, "&token=?"],
    [400, {}, "&nonce=1.5"],
  ] as const;
  for (const [status, headers, query] of cases)
    expect(await statusOf("PUT", headers, lazyBody(pull), query)).toBe(status);
  expect([pull.mock.calls, world.logged]).toEqual([[], [expect.stringContaining("by other IDs")]]);
});

test("nothing is stored of an endless, altered, forbidden or revoked upload, or from a transaction", async () => {
  const { id, node, onNode, statusOf, world } = await open();
  const changes = { image: { merge: "register", value: { name: "", type: "", bytes: { $bytes: "" } } } };
  const writes = [{ number: 1, nonce: 1, operations: [{ op: "modify", kind: "comment", uuid: id, changes }] }];
  expect(await (await node.post("ann", { writes })).json()).toMatchObject({ rejected: { code: "invalid_change" } });
  expect(
    await statusOf(
      "PUT",
      {},
      lazyBody((body) => body.enqueue(new Uint8Array(100_000))),
    ),
  ).toBe(413);
  expect(await statusOf("PUT", {}, "tea", "&sha256=1")).toBe(400);
  world.grant("ann", ["north"], { allows: () => false });
  expect(await statusOf("PUT", {}, "tea")).toBe(403);
  const revoking = lazyBody((body) => {
    world.grant("ann", []);
    body.close();
  });
  expect([await statusOf("PUT", {}, revoking), await onNode()]).toEqual([404, undefined]);
});

test("a repeated write succeeds, and any other write needs the current hash", async () => {
  const { onNode, send, statusOf } = await open();
  for (const _attempt of [1, 2]) expect(await statusOf("PUT", {}, "tea")).toBe(200);
  expect([await statusOf("PUT", {}, "coffee"), await statusOf("DELETE")]).toEqual([412, 412]);
  const seen = { "if-match": (await send("HEAD")).headers.get("etag") };
  expect([await statusOf("DELETE", seen), await onNode(), await statusOf("GET")]).toEqual([200, undefined, 404]);
});

test("with waitForReplication, not even a repeated upload is confirmed by a single node", async () => {
  const { send } = await open({ waitForReplication: true });
  for (const _attempt of [1, 2])
    expect(await (await send("PUT", {}, "tea")).json()).toMatchObject({ code: "not_replicated" });
});

test("a download holds its memory until it has been read", async () => {
  const { comments, id, send, statusOf } = await open({ limits: { bodyBytesMax: 100_000 } });
  await comments.modify(id, { photo: storedFile("x".repeat(50_000)) });
  const download = await send("GET");
  expect([await statusOf("GET"), (await download.text()).length, await statusOf("GET")]).toEqual([503, 50_000, 200]);
});

test("a download supports ranges and its ETag, within the user's rights", async () => {
  const { comments, id, send, statusOf, world } = await open();
  await comments.modify(id, { photo: storedFile("012345") });
  const cases = [
    ["1-2", 206, "12"],
    ["4-", 206, "45"],
    ["-1", 206, "5"],
    ["6-", 416, ""],
    ["0-0,2-2", 200, "012345"],
  ] as const;
  for (const [range, ...expected] of cases) {
    const response = await send("GET", { range: `bytes=${range}` });
    expect([response.status, await response.text()]).toEqual(expected);
  }
  const known = { "if-none-match": (await send("HEAD")).headers.get("etag") };
  expect(await statusOf("GET", known)).toBe(304);
  world.grant("ann", ["north"], { kinds: ["task"] });
  expect(await statusOf("GET", known)).toBe(404);
});

test.for([
  ["audio/webm;codecs=opus", "audio/webm", "inline"],
  ["image/svg+xml", "application/octet-stream", "attachment"],
  ["image/png,text/html", "application/octet-stream", "attachment"],
  ["image/png\r\nx: y", "application/octet-stream", "attachment"],
] as const)("the type %j is served as %s, and the name stays text", async ([type, served, disposition]) => {
  const { comments, id, send } = await open();
  await comments.modify(id, { photo: storedFile("x", type, 'é";\r\n.png') });
  expect(Object.fromEntries((await send("HEAD")).headers)).toMatchObject({
    "content-type": served,
    "content-disposition": `${disposition}; filename*=UTF-8''%c3%a9%22%3b%0d%0a.png`,
    "content-security-policy": "sandbox",
    "x-content-type-options": "nosniff",
    "cache-control": "private, no-cache",
  });
});

test("a repeated request with a nonce does not restore a removed file", async () => {
  const { comments, id, onNode, statusOf } = await open();
  expect([await statusOf("PUT", {}, "tea", "&nonce=1"), await onNode()]).toEqual([200, "tea"]);
  await comments.modify(id, { photo: REMOVE });
  expect([await statusOf("PUT", {}, "tea", "&nonce=1"), await onNode()]).toEqual([200, undefined]);
  expect([await statusOf("PUT", {}, "tea", "&nonce=2"), await onNode()]).toEqual([200, "tea"]);
});
