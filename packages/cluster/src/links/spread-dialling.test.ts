import { setImmediate } from "node:timers/promises";
import { afterEach, expect, it, vi } from "vitest";
import { SpreadDialling } from "./spread-dialling.js";

afterEach(() => vi.restoreAllMocks());

/** Fails one attempt with `code`, and returns whether the next attempt at `origin` starts at once. */
const retriesAtOnce = async (spreadMs: number, code: string, origin = "hub"): Promise<boolean> => {
  vi.spyOn(Math, "random").mockReturnValue(0.9);
  const dialling = new SpreadDialling({ site: undefined, spreadMs });
  const stop = new AbortController();
  const failure = new Error("Cannot reach the hub.", { cause: { code } });
  await expect(dialling.dial("hub", stop.signal, () => Promise.reject(failure))).rejects.toBe(failure);
  const connect = vi.fn(async () => undefined);
  const next = dialling.dial(origin, stop.signal, connect);
  await setImmediate();
  const hasStarted = connect.mock.calls.length > 0;
  stop.abort();
  await next;
  return hasStarted;
};

it("a site of a large fleet waits for its moment after its hub has refused a connection", async () => {
  expect(await retriesAtOnce(60_000, "ECONNREFUSED")).toBe(false);
});

it("a site does not wait in a small fleet, for another hub, or because it was offline itself", async () => {
  expect(await retriesAtOnce(0, "ECONNREFUSED")).toBe(true);
  expect(await retriesAtOnce(60_000, "ECONNREFUSED", "another hub")).toBe(true);
  expect(await retriesAtOnce(60_000, "ENETUNREACH")).toBe(true);
});

it("waits longer after a timeout than after a refusal", async () => {
  vi.spyOn(Math, "random").mockReturnValue(0.5);
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  const dialling = new SpreadDialling({ site: undefined, spreadMs: 60_000 });
  const stop = new AbortController();
  for (const code of ["timeout", "connection_refused"])
    await dialling
      .dial(code, stop.signal, () => Promise.reject(Object.assign(new Error(code), { code })))
      .catch(() => undefined);

  now.mockReturnValue(30_000);
  const started: string[] = [];
  const next = ["timeout", "connection_refused"].map((code) =>
    dialling.dial(code, stop.signal, async () => started.push(code)),
  );
  await setImmediate();
  expect(started).toEqual(["connection_refused"]);
  stop.abort();
  await Promise.all(next);
});
