import { expect, onTestFinished, test, vi } from "vitest";
import { memoryClientStorage, openClient } from "../index.js";

const open = async (answer: () => Response, autoSync = false) => {
  const fetch = vi.fn(async () => answer());
  const db = await openClient({
    url: "/sync",
    user: "ann",
    kinds: {},
    storage: memoryClientStorage(),
    fetch,
    autoSync,
  });
  onTestFinished(() => db.close());
  return { db, fetch };
};

test.for([
  [302, false, "unauthorized", "redirects"],
  [200, true, "unauthorized", "redirects"],
  [401, false, "unauthorized", "Sign in"],
  [404, false, "server_error", "createSync"],
  [413, false, "request_too_large", "too large"],
  [429, true, "server_busy", "too many"],
  [431, false, "server_error", "access token"],
  [502, true, "offline", "cannot reach"],
  [503, false, "server_busy", "not available"],
  [504, false, "offline", "in time"],
] as const)("status %i (redirected: %s) is reported as %s", async ([status, value, code, words]) => {
  const { db } = await open(() => Object.defineProperty(new Response("<p>", { status }), "redirected", { value }));
  await expect(db.sync()).rejects.toMatchObject({ code, message: expect.stringContaining(words) });
});

test.for([
  { "retry-after": "120" },
  { "retry-after": new Date(1e12 + 120_000).toUTCString(), date: new Date(1e12).toUTCString() },
])("the client waits as %o asks, but sync() does not", async (headers) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { db, fetch } = await open(
    () => new Response(null, { status: 503, headers: headers as Record<string, string> }),
    true,
  );
  await vi.advanceTimersByTimeAsync(119_000);
  expect(fetch).toHaveBeenCalledTimes(1);
  await vi.advanceTimersByTimeAsync(3_000);
  expect(fetch).toHaveBeenCalledTimes(2);
  await expect(db.sync()).rejects.toMatchObject({ code: "server_busy" });
  await vi.advanceTimersByTimeAsync(119_000);
  expect(fetch).toHaveBeenCalledTimes(3);
});
