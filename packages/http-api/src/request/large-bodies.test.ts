import { Hono } from "hono";
import { afterEach, expect, test, vi } from "vitest";
import { type ApiUnderTest, openApi, problemOf } from "../testing/api-under-test.js";
import { HTTP_LIMITS } from "./http-limits.js";
import { largeBodiesInTurn } from "./large-bodies.js";
import { readJsonBody } from "./request-body.js";

afterEach(() => vi.useRealTimers());

const LARGE = { attributes: { text: "x".repeat(100_000) } };
const HEADERS = { "Content-Type": "application/json" };

const newSignal = () => {
  let fire = (): void => undefined;
  const fired = new Promise<void>((resolve) => {
    fire = resolve;
  });
  return { fire, fired };
};

/** Gives a request that does not wait enough turns of the event loop to finish. */
const passTurns = async (): Promise<void> => {
  for (let turn = 0; turn < 50; turn += 1) await new Promise(setImmediate);
};

/** Starts an upload that sends most of a large body, and the rest only after `finish`. */
const startUpload = ({ app }: ApiUnderTest) => {
  const bytes = Buffer.from(JSON.stringify(LARGE));
  const [admission, end] = [newSignal(), newSignal()];
  async function* parts(): AsyncGenerator<Uint8Array> {
    yield bytes.subarray(0, 90_000);
    admission.fire();
    await end.fired;
    yield bytes.subarray(90_000);
  }
  const source = parts();
  const pull = async (controller: ReadableStreamDefaultController): Promise<void> => {
    const { done, value } = await source.next();
    if (done) controller.close();
    else controller.enqueue(value);
  };
  const body = new ReadableStream({ pull }, { highWaterMark: 0 });
  const init = { method: "POST", headers: HEADERS, body, duplex: "half" };
  const response = Promise.resolve(app.request("/v1/entries", init as RequestInit));
  return { admitted: admission.fired, finish: end.fire, response };
};

test("a slow upload delays neither small nor large writes", async () => {
  const api = await openApi();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const slow = startUpload(api);
  await slow.admitted;
  expect((await api.send("POST", "/v1/entries", LARGE)).status).toBe(201);
  await api.create({ text: "small" });
  slow.finish();
  expect((await slow.response).status).toBe(201);
});

test("only a few large bodies are read at once, and a stalled one gives up its place", async () => {
  const api = await openApi();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const stalled = Array.from({ length: HTTP_LIMITS.largeBodiesMax }, () => startUpload(api));
  await Promise.all(stalled.map(({ admitted }) => admitted));
  const waiting = startUpload(api);
  const onAdmitted = vi.fn();
  void waiting.admitted.then(onAdmitted);
  waiting.finish();
  await passTurns();
  await api.create({ text: "small" });
  expect(onAdmitted).not.toHaveBeenCalled();

  vi.advanceTimersByTime(HTTP_LIMITS.bodyIdleMsMax);
  for (const { response } of stalled)
    expect(await problemOf(await response)).toMatchObject({ code: "incomplete_body" });
  expect((await waiting.response).status).toBe(201);
});

test.for([
  { bytes: 1, status: 400 },
  { bytes: HTTP_LIMITS.bodyProgressBytesMin, status: 201 },
])("an upload that sends $bytes bytes every few seconds gets the status $status", async ({ bytes, status }) => {
  const { app } = await openApi();
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  const parts = [JSON.stringify(LARGE), ...Array(4).fill(" ".repeat(bytes))];
  const pull = async (controller: ReadableStreamDefaultController): Promise<void> => {
    await passTurns();
    vi.advanceTimersByTime(0.6 * HTTP_LIMITS.bodyIdleMsMax);
    if (parts.length > 0) controller.enqueue(Buffer.from(parts.shift()));
    else controller.close();
  };
  const body = new ReadableStream({ pull }, { highWaterMark: 0 });
  const init = { method: "POST", headers: HEADERS, body, duplex: "half" };
  expect((await app.request("/v1/entries", init as RequestInit)).status).toBe(status);
});

test("while a large request is unanswered, another body is parsed only if both fit into memory", async () => {
  const [parsed, answer] = [newSignal(), newSignal()];
  const order: string[] = [];
  const app = new Hono().use(largeBodiesInTurn).post("/:name", async (context) => {
    const name = context.req.param("name");
    await readJsonBody(context, HTTP_LIMITS.bodyBytesMax);
    order.push(name);
    if (name === "first") {
      parsed.fire();
      await answer.fired;
    }
    return context.body(null, 204);
  });
  const send = (name: string, bytes: number) =>
    app.request(`/${name}`, { method: "POST", headers: HEADERS, body: "{}".padEnd(bytes) });
  const overHalf = HTTP_LIMITS.parsedBytesMax / 2 + 1;
  const first = send("first", overHalf);
  await parsed.fired;
  await send("fitting", 100_000);
  const second = send("second", overHalf);
  await passTurns();
  order.push("answer");
  answer.fire();
  await Promise.all([first, second]);
  expect(order).toEqual(["first", "fitting", "answer", "second"]);
});
