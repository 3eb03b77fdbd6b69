import { isoMicros } from "@concordat/json";
import { connect } from "@concordat/replica";
import { describe, expect, it } from "vitest";
import { guardApi } from "../guard/guard-api.js";
import type { DeletedPageJson, HistoryPageJson, RevertOutcomeJson } from "../history/history-json.js";
import { type ApiUnderTest, openApi, problemOf } from "../testing/api-under-test.js";

const openWithHistory = () => openApi({ history: true, attributes: { stock: { merge: "counter" } } });

const jsonOf = async <T>(response: Promise<Response>): Promise<T> => (await (await response).json()) as T;

const historyOf = ({ send }: ApiUnderTest, query = ""): Promise<HistoryPageJson> =>
  jsonOf(send("GET", `/v1/history?${query}`));

const JOB = { "Concordat-By": "job" };

describe("actors", () => {
  it("every write returns its transaction ID, and is recorded with the name in the Concordat-By header", async () => {
    const api = await openWithHistory();
    const path = `/v1/entries/${crypto.randomUUID()}`;
    const writes: readonly (readonly [string, string, object?])[] = [
      ["POST", "/v1/entries", { attributes: { price: 1 } }],
      ["PUT", path, { attributes: { price: 2 } }],
      ["PATCH", path, { attributes: { price: 3 } }],
      ["POST", `${path}/modify`, { attributes: { stock: { increment: 1 } } }],
      ["POST", "/v1/transactions", { operations: [{ op: "create", attributes: {} }] }],
      ["DELETE", path],
    ];
    for (const [method, route, body] of writes) {
      const id = (await api.send(method, route, body, JOB)).headers.get("Concordat-Transaction");
      expect((await historyOf(api, "limit=1")).transactions, `${method} ${route}`).toMatchObject([
        { id, by: "app job" },
      ]);
    }
  });

  it("a write returns no transaction ID while history is off", async () => {
    const { send } = await openApi();
    const response = await send("POST", "/v1/transactions", { operations: [{ op: "create", attributes: {} }] }, JOB);
    expect(response.headers.has("Concordat-Transaction")).toBe(false);
    expect(await response.json()).not.toHaveProperty("transactionId");
  });

  it("a client with a token can append to its actor name, but cannot impersonate another token", async () => {
    const api = await openWithHistory();
    const record = { name: "shop", scope: "write", sha256: "", createdAt: "" } as const;
    const guard = { tokens: { check: async () => ({ kind: "valid", record }) as const }, isKnownHost: () => true };
    for (const by of ["token price-job", Buffer.from("Zoë").toString("latin1"), "Zoë"]) {
      const headers = { Authorization: "Bearer secret", "Content-Type": "application/json", "Concordat-By": by };
      const request = new Request("http://localhost/v1/entries", {
        method: "POST",
        headers,
        body: '{"attributes":{}}',
      });
      await guardApi(guard, request, () => api.app.fetch(request));
    }
    const actors = (await historyOf(api, "order=oldest")).transactions.map(({ by }) => by);
    expect(actors).toEqual(["token shop token price-job", "token shop Zoë", "token shop Zoë"]);
    expect((await historyOf(api, "by=token+price-job")).transactions).toEqual([]);
  });

  it.each(["x".repeat(201), "a\tb"])("rejects an invalid Concordat-By header, and writes nothing", async (by) => {
    const { send, replica } = await openWithHistory();
    const response = await send("POST", "/v1/entries", { attributes: {} }, { "Concordat-By": by });
    expect(await problemOf(response)).toMatchObject({ code: "invalid_parameter" });
    expect(await replica.count()).toBe(0);
  });

  it("records the actor of a deletion with ?late=true, and of a conflict resolution", async () => {
    const [a, b] = [await openWithHistory(), await openWithHistory()];
    const shared = await a.create({ price: 1 });
    const connection = connect(a.replica, b.replica);
    await b.replica.waitFor(a.replica.token());
    connection.disconnect();
    const { uuid } = await a.create({});
    await b.send("DELETE", `/v1/entries/${uuid}?late=true`, undefined, JOB);
    for (const [price, { send }] of [a, b].entries())
      await send("PATCH", `/v1/entries/${shared.uuid}`, { attributes: { price: price + 2 } });
    connect(a.replica, b.replica);
    await expect.poll(async () => (await historyOf(a, `entry=${uuid}`)).transactions[0]?.by).toBe("app job");

    const [conflict] = (await a.replica.conflicts()).conflicts;
    const resolving = a.send("POST", `/v1/conflicts/${conflict?.id}/resolve`, { action: "keep-loser" }, JOB);
    const { transactionId: id } = await jsonOf<{ transactionId: string }>(resolving);
    expect((await historyOf(a, "limit=1")).transactions).toMatchObject([{ id, by: "app job", resolvesConflict: true }]);
  });
});

describe("reading the history", () => {
  it("paginates a deleted entry's old and new values, and reads the entry as of each transaction", async () => {
    const api = await openWithHistory();
    const { uuid } = await api.create({ price: 480, logo: { $bytes: "AQI=" } });
    const path = `/v1/entries/${uuid}`;
    await api.create({ price: 1 });
    await api.send("PATCH", path, { attributes: { price: 0 } });
    await api.send("DELETE", path, undefined, JOB);

    const first = await historyOf(api, `entry=${uuid}&limit=2`);
    const second = await historyOf(api, `entry=${uuid}&limit=2&cursor=${first.next}`);
    const transactions = [...first.transactions, ...second.transactions];
    expect(transactions.flatMap(({ entries }) => entries)).toMatchObject([
      { action: "deleted", before: { price: 0, logo: { $bytes: "AQI=" } } },
      { action: "changed", before: { price: 480 }, after: { price: 0 } },
      { action: "created", after: { price: 480 } },
    ]);
    const past = await Promise.all(
      transactions.map(({ at }) => jsonOf(api.send("GET", `/v1/history/entries/${uuid}?at=${at}`))),
    );
    expect(past).toMatchObject([
      { status: 404, isComplete: true },
      { attributes: { price: 0 }, isComplete: true },
      { attributes: { price: 480 }, isComplete: true },
    ]);
    expect(await jsonOf<DeletedPageJson>(api.send("GET", "/v1/history/deleted?by=app+job"))).toMatchObject({
      entries: [{ uuid, attributes: { price: 0 }, deletion: { id: transactions[0]?.id } }],
    });
    const at = transactions[1]?.at;
    expect((await historyOf(api, `since=${at}&until=${at}`)).transactions).toMatchObject([{ at }]);
  });

  it("the history feed streams both past and new transactions", async () => {
    const api = await openWithHistory();
    const earlier = await api.create({});
    const { body } = await api.send("GET", `/v1/history/feed?since=${isoMicros(0)}`);
    const later = await api.create({});
    let text = "";
    for await (const part of body?.pipeThrough(new TextDecoderStream()) ?? []) {
      text += part;
      if (text.includes(later.uuid)) break;
    }
    const events = [...text.matchAll(/^event: transaction\ndata: (.*)$/gm)].map(([, data = ""]) => JSON.parse(data));
    expect(events).toMatchObject([{ entries: [{ uuid: earlier.uuid }] }, { entries: [{ uuid: later.uuid }] }]);
  });

  it("the history feed resumes after a position, and lists every change of a transaction", async () => {
    const api = await openWithHistory();
    const readEvent = async (query: string) => {
      const { body } = await api.send("GET", `/v1/history/feed?${query}`);
      let text = "";
      for await (const part of body?.pipeThrough(new TextDecoderStream()) ?? []) {
        text += part;
        const [, data] = /^id: .*\nevent: .*\ndata: (.*)\n\n/m.exec(text) ?? [];
        if (data) return JSON.parse(data);
      }
    };
    await api.create({});
    await api.replica.transact((tx) => Promise.all(Array.from({ length: 30 }, () => tx.create({}))));
    const { id: transactionId, position } = await readEvent(`since=${isoMicros(0)}`);
    const second = await readEvent(`since=${isoMicros(0)}&after=${position}`);
    expect([second.kind, second.id === transactionId, second.entries.length]).toEqual(["transaction", false, 30]);
  });

  it.each([
    "/v1/history/feed?after=nonsense",
    "/v1/history?since=10:00",
    "/v1/history?since=2026-01-31T10:00:00",
    "/v1/history?until=2026-02-30T10:00:00Z",
    "/v1/history?by=",
    "/v1/history?order=up",
    "/v1/history?entries=-1",
    "/v1/history?cursor=nonsense",
    "/v1/history?actor=ann",
    "/v1/history/deleted?cursor=nonsense",
    "/v1/history/feed?until=2026-01-31T10:00:00Z",
    "/v1/history/entries/0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f",
    "/v1/entries/0190f6e4-7d2a-7c3e-9f00-3a5b8c1d2e4f?at=2026-01-31T10:00:00Z",
  ])("rejects %s", async (path) => {
    const { send } = await openWithHistory();
    expect(await problemOf(await send("GET", path))).toMatchObject({ code: "invalid_parameter" });
  });
});

describe("POST /v1/reverts", () => {
  it("a revert can be previewed, is applied only once, and can itself be reverted", async () => {
    const { create, send, replica } = await openWithHistory();
    const [tea, cup] = [await create({ price: 480, stock: 5 }), await create({ price: 9 })];
    await send("POST", `/v1/entries/${tea.uuid}/modify`, { attributes: { price: 0, stock: { increment: -5 } } }, JOB);
    await send("PATCH", `/v1/entries/${cup.uuid}`, { attributes: { price: 0 } }, JOB);
    await send("PATCH", `/v1/entries/${cup.uuid}`, { attributes: { price: 10 } });
    const revert = (body: object) => jsonOf<RevertOutcomeJson>(send("POST", "/v1/reverts", body));
    const teaNow = async () =>
      (await jsonOf<{ attributes: object }>(send("GET", `/v1/entries/${tea.uuid}`))).attributes;
    const expected = { changed: 1, skipped: 1, skippedEntries: [{ uuid: cup.uuid, reason: "changed-since" }] };

    const before = await replica.digest();
    expect(await revert({ by: "app job", dryRun: true })).toMatchObject(expected);
    expect(await replica.digest()).toEqual(before);

    const done = await revert({ by: "app job" });
    expect(done).toMatchObject(expected);
    expect(await revert({ by: "app job" })).not.toHaveProperty("revert");
    expect(await teaNow()).toEqual({ price: 480, stock: 5 });

    await revert({ transactions: [done.revert?.shortId] });
    expect(await teaNow()).toEqual({ price: 0, stock: 0 });
  });

  it.each([
    [{}, "invalid_body"],
    [{ dryRun: true }, "invalid_body"],
    [{ by: " " }, "invalid_body"],
    [{ transactions: [] }, "invalid_body"],
    [{ by: "app", since: "yesterday" }, "invalid_body"],
    [{ by: "app", dryrun: true }, "invalid_body"],
    [{ transactions: ["00000000"] }, "transaction_not_found"],
  ])("rejects the revert request %j, and writes nothing", async (body, code) => {
    const { create, send, replica } = await openWithHistory();
    await create({});
    expect(await problemOf(await send("POST", "/v1/reverts", body))).toMatchObject({ code });
    expect(await replica.count()).toBe(1);
  });

  it("rejects a revert with history_off if history is turned off", async () => {
    const { send } = await openApi();
    expect(await problemOf(await send("POST", "/v1/reverts", { by: "app" }))).toMatchObject({ code: "history_off" });
  });
});
