import { gzipSync } from "node:zlib";
import type { UploadReport } from "@concordat/import";
import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, it, onTestFinished } from "vitest";
import { replicaSource } from "./replica-source.js";
import { createUiApp } from "./ui-app.js";
import { UiSessions } from "./ui-session.js";

const ORIGIN = "http://127.0.0.1:8446";
const PRODUCTS = "name=prices.csv&kind=product&key=sku";

/** Opens the web UI's application for an empty replica, and signs in. */
const open = async (isReadOnly = false) => {
  const replica = await openReplica({ storage: memoryStorage(), attributes: { name: { required: true } } });
  onTestFinished(() => replica.close());
  let secrets = 0;
  const session = new UiSessions(() => `secret-${secrets++}`);
  const source = replicaSource(replica, { name: "test", isReadOnly });
  const clocks = { nowMs: () => 0, awakeMs: () => 0 };
  const app = createUiApp({ folder: "f", key: "k", session, files: new Map(), source, ...clocks, onEntry: () => {} });
  const cookie = `concordat_ui=${session.exchange(session.newLink(0), 0)}`;
  const post = async (path: string, body: string | Uint8Array = "", headers: object = {}): Promise<Response> =>
    app.request(`${ORIGIN}/f/api/imports${path}`, {
      method: "POST",
      body,
      headers: { host: "127.0.0.1:8446", origin: ORIGIN, cookie, ...headers },
    });
  const upload = async (query: string, body: string | Uint8Array) =>
    (await (await post(`?${query}`, body)).json()) as UploadReport;
  const prices = async () => (await replica.list()).entries.map(({ attributes }) => attributes.price).sort();
  return { replica, source, post, upload, prices };
};

it("plans, imports and undoes an uploaded file", async () => {
  const { post, upload, prices } = await open();
  const first = gzipSync("sku,name,price\nA,tea,1\nB,cup,2\n");
  await upload(PRODUCTS, first);
  const file = "sku,name,price\nA,tea,3\nB,cup,2\nC,pot,4\n";

  const asked = { openColumns: [{ column: "price", count: 1 }] };
  expect(await upload(PRODUCTS, file)).toMatchObject({
    ...asked,
    rejection: { remedy: expect.stringContaining("--update") },
  });
  const plan = await upload(`${PRODUCTS}&update=price&dry-run=true`, file);
  expect(plan).toMatchObject(asked);
  expect(plan.format?.columns.map(({ name, type }) => `${name} ${type}`)).toContain("price number");
  expect(plan.outcome).toMatchObject({ created: 1, updated: 1, unchanged: 1, key: "sku" });
  expect(plan.outcome?.edits).toMatchObject([{ line: 2, name: "price", here: 1, file: 3 }]);
  expect(await prices()).toEqual([1, 2]);

  const { outcome } = await upload(
    `${PRODUCTS}&previous=old.csv&previous-bytes=${first.length}`,
    Buffer.concat([first, Buffer.from(file)]),
  );
  expect(await prices()).toEqual([2, 3, 4]);
  expect(await (await post(`/${outcome?.id}/undo`)).json()).toMatchObject({ removed: 1, restored: 1, left: 0 });
  expect(await prices()).toEqual([1, 2]);
});

it("an import plan's hash changes if any value to be replaced changes, even if the plan does not list it", async () => {
  const { replica, upload } = await open();
  const skus = Array.from({ length: 12 }, (_, at) => `T${at}`);
  const uuids = [];
  for (const sku of skus) uuids.push(await replica.create({ kind: "product", sku, name: sku, price: 1 }));
  const file = `sku,price\n${skus.map((sku) => `${sku},2\n`).join("")}`;
  const plan = async () => (await upload(`${PRODUCTS}&update=price&dry-run=true`, file)).outcome;
  const first = await plan();
  for (const uuid of uuids) await replica.modify(uuid, { note: "not in the file" });
  expect(await plan()).toEqual(first);
  for (const uuid of uuids.slice(-1)) await replica.modify(uuid, { price: 3 });
  const second = await plan();
  expect(second?.edits).toEqual(first?.edits);
  expect(second?.replacedHash).not.toBe(first?.replacedHash);
});

it("reports a row that the schema rejects, together with the columns", async () => {
  const { upload } = await open();
  const { format, rejection } = await upload(`${PRODUCTS}&dry-run=true`, "sku,name,price\nA,tea,1\nB,,2\n");
  expect(rejection?.message).toContain("line 3 was rejected");
  expect(format?.columns).toHaveLength(3);
});

it("importing an unedited export reverts the entries only if the replace option is set", async () => {
  const { replica, source, upload, prices } = await open();
  await replica.setHistory({ enabled: true });
  const uuid = await replica.create({ name: "tea", price: 1 });
  const exported = await (await source.data(new Request("http://localhost/v1/export"))).text();
  await replica.modify(uuid, { price: 2 });
  const plan = await upload("name=all.ndjson&keep-changes=true&dry-run=true", exported);
  expect(plan.outcome).toMatchObject({ updated: 0, skipped: { changed: 1 } });
  await upload("name=all.ndjson", exported);
  expect(await prices()).toEqual([2]);
  await upload("name=all.ndjson&replace=true", exported);
  expect(await prices()).toEqual([1]);
});

it.each([
  "key=sku",
  `${PRODUCTS}&dry-run=false`,
  `${PRODUCTS}&dryrun=true`,
  `${PRODUCTS}&no-key=true`,
  `${PRODUCTS}&previous=old.csv`,
  `${PRODUCTS}&previous=old.csv&previous-bytes=999`,
])("rejects the options %s without writing", async (query) => {
  const { post, prices } = await open();
  expect((await post(`?${query}`, "sku,name,price\nA,tea,1\n")).status).toBe(400);
  expect(await prices()).toEqual([]);
});

it("accepts an upload only from the web UI's own session, within the size limit, and not in read-only mode", async () => {
  const file = "sku,name,price\nA,tea,1\n";
  const { post, prices } = await open();
  expect((await post(`?${PRODUCTS}`, file, { cookie: "" })).status).toBe(401);
  expect((await post(`?${PRODUCTS}`, file, { origin: "http://127.0.0.1:8447" })).status).toBe(403);
  expect((await post(`?${PRODUCTS}`, file, { "content-length": `${2 ** 26 + 1}` })).status).toBe(413);
  expect(await prices()).toEqual([]);
  expect((await (await open(true)).post(`?${PRODUCTS}`, file)).status).toBe(403);
});
