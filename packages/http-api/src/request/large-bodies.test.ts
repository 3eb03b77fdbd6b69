import { afterEach, expect, test, vi } from "vitest";
import { type ApiUnderTest, openApi, problemOf } from "../testing/api-under-test.js";
import { HTTP_LIMITS } from "./http-limits.js";

afterEach(() => vi.useRealTimers());

const LARGE = { attributes: { text: "x".repeat(100_000) } };

/** Starts an upload that sends most of a large body, and the rest only after `finish`. */
const startUpload = ({ app }: ApiUnderTest) => {
  const bytes = Buffer.from(JSON.stringify(LARGE));
  let finish = (): void => undefined;
  const finished = new Promise<void>((resolve) => {
    finish = resolve;
  });
  const progress = { isAdmitted: false };
  async function* parts(): AsyncGenerator<Uint8Array> {
    yield bytes.subarray(0, 90_000);
    progress.isAdmitted = true;
    await finished;
    yield bytes.subarray(90_000);
  }
  const source = parts();
  const pull = async (controller: ReadableStreamDefaultController): Promise<void> => {
    const { done, value } = await source.next();
    if (done) controller.close();
    else controller.enqueue(value);
  };
  const body = new ReadableStream({ pull }, { highWaterMark: 0 });
  const init = { method: "POST", headers: { "Content-Type": "application/json" }, body, duplex: "half" };
  return { finish, progress, response: Promise.resolve(app.request("/v1/entries", init as RequestInit)) };
};

test("a slow upload delays neither small nor large writes", async () => {
  const api = await openApi();
  const slow = startUpload(api);
  await expect.poll(() => slow.progress.isAdmitted).toBe(true);
  expect((await api.send("POST", "/v1/entries", LARGE)).status).toBe(201);
  await api.create({ text: "small" });
  slow.finish();
  expect((await slow.response).status).toBe(201);
});

test("only a few large bodies are read at once, and a stalled one gives up its place", async () => {
  const api = await openApi();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const stalled = Array.from({ length: HTTP_LIMITS.largeBodiesMax }, () => startUpload(api));
  const waiting = startUpload(api);
  waiting.finish();
  await vi.advanceTimersByTimeAsync(1);
  await api.create({ text: "small" });
  expect([...stalled, waiting].map(({ progress }) => progress.isAdmitted)).toEqual([true, true, true, true, false]);

  await vi.advanceTimersByTimeAsync(HTTP_LIMITS.bodyIdleMsMax);
  for (const { response } of stalled)
    expect(await problemOf(await response)).toMatchObject({ code: "incomplete_body" });
  expect((await waiting.response).status).toBe(201);
});

test("while a large write waits, another body is parsed only if both fit into memory", async () => {
  const api = await openApi();
  let release = (): void => undefined;
  const blocked = new Promise<void>((resolve) => {
    release = resolve;
  });
  const blocking = api.replica.transact(() => blocked);
  const halfOfQuota = JSON.stringify(LARGE).padEnd(HTTP_LIMITS.parsedBytesMax / 2 + 1);
  const first = api.send("POST", "/v1/entries", halfOfQuota);
  const sendMalformed = (body: string) => api.send("POST", "/v1/entries", `${body}]`).then(({ status }) => status);
  for (let count = 0; count < 20; count += 1) await sendMalformed("");
  expect(await sendMalformed(JSON.stringify(LARGE))).toBe(400);

  const order: number[] = [];
  const second = sendMalformed(halfOfQuota).then((status) => order.push(status));
  for (let count = 0; count < 20; count += 1) await sendMalformed("");
  expect(order).toEqual([]);
  release();
  await Promise.all([blocking, first, second]);
  expect(order).toEqual([400]);
});
