import { setImmediate } from "node:timers/promises";
import type { MembershipService } from "@concordat/membership";
import { afterEach, expect, it, vi } from "vitest";
import { QUEUE_TIMEOUT_MS, SpreadDialling } from "./spread-dialling.js";

afterEach(() => vi.restoreAllMocks());

/** Fails one attempt with `code`, and returns whether the next attempt to connect to `origin` starts immediately. */
const retriesAtOnce = async (spreadMs: number, code: string, origin = "hub"): Promise<boolean> => {
  vi.spyOn(Math, "random").mockReturnValue(0.9);
  const dialling = new SpreadDialling({ site: undefined, spreadMs });
  const stop = new AbortController();
  const failure = new Error("Cannot reach the hub.", { cause: Object.assign(new Error(code), { code }) });
  await expect(dialling.dial("hub", stop.signal, () => Promise.reject(failure))).rejects.toBe(failure);
  const connect = vi.fn(async () => undefined);
  const next = dialling.dial(origin, stop.signal, connect);
  await setImmediate();
  const hasStarted = connect.mock.calls.length > 0;
  stop.abort();
  await next;
  return hasStarted;
};

it("a site in a large fleet waits for a random delay after its hub refuses a connection", async () => {
  expect(await retriesAtOnce(60_000, "ECONNREFUSED")).toBe(false);
});

it("a site retries immediately if the fleet is small, the hub is a different one, or the site's network was down", async () => {
  expect(await retriesAtOnce(0, "ECONNREFUSED")).toBe(true);
  expect(await retriesAtOnce(60_000, "ECONNREFUSED", "another hub")).toBe(true);
  expect(await retriesAtOnce(60_000, "ENETUNREACH")).toBe(true);
});

it("a site waits longer to retry after a timeout than after a refused connection", async () => {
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

/**
 * Dials one hub three times, and returns the attempts that have started, so that the test can resolve or reject them.
 */
const dialThrice = (spreadMs: number, site?: MembershipService["site"]) => {
  const dialling = new SpreadDialling({ site, spreadMs });
  const stops = [1, 2, 3].map(() => new AbortController());
  const started: { queueTimeoutMs: number | undefined; answer: () => void; fail: (code: string) => void }[] = [];
  const outcomes = stops.map(({ signal }) =>
    dialling
      .dial(
        "hub",
        signal,
        (queueTimeoutMs) =>
          new Promise<string>((resolve, reject) => {
            const fail = (code: string): void => reject(Object.assign(new Error(code), { code }));
            if (signal.aborted) fail("closed");
            else started.push({ queueTimeoutMs, answer: () => resolve("connected"), fail });
            signal.addEventListener("abort", () => fail("closed"));
          }),
      )
      .catch((error: Error) => error.message),
  );
  return { outcomes, started, stops };
};

it("a site in a large fleet waits in the hub's queue, and opens its connections one at a time", async () => {
  const { outcomes, started } = dialThrice(5_000);
  for (const count of [1, 2, 3]) {
    await setImmediate();
    expect(started.map(({ queueTimeoutMs }) => queueTimeoutMs)).toEqual(new Array(count).fill(QUEUE_TIMEOUT_MS));
    started.at(-1)?.answer();
  }
  expect(await Promise.all(outcomes)).toEqual(["connected", "connected", "connected"]);
});

it("a site is paced even before its hub has told it the size of the fleet", () => {
  const site = { reads: ["all"], writes: [] } as unknown as MembershipService["site"];
  expect(dialThrice(0, site).started.map(({ queueTimeoutMs }) => queueTimeoutMs)).toEqual([QUEUE_TIMEOUT_MS]);
});

it("a full node opens its connections concurrently, with the usual timeout", () => {
  expect(dialThrice(0).started.map(({ queueTimeoutMs }) => queueTimeoutMs)).toEqual([undefined, undefined, undefined]);
});

it("all waiting connections fail if the hub does not answer the first, so that a failover is not delayed", async () => {
  const { outcomes, started } = dialThrice(5_000);
  started[0]?.fail("timeout");
  expect(await Promise.all(outcomes)).toEqual(["timeout", "timeout", "timeout"]);
  expect(started).toHaveLength(1);
});

it("a connection that is cancelled or has an outdated pin does not affect the other queued connections", async () => {
  const { outcomes, started, stops } = dialThrice(5_000);
  stops[1]?.abort();
  expect(await outcomes[1]).toBe("closed");
  started[0]?.fail("certificate_not_pinned");
  await setImmediate();
  started[1]?.answer();
  expect(await Promise.all(outcomes)).toEqual(["certificate_not_pinned", "closed", "connected"]);
});
