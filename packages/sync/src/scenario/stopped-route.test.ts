import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { createSync } from "../create-sync.js";
import { oneDevice } from "../testing/one-device.js";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");

test("an open replica does not keep a stopped route in memory", async () => {
  const { node, device } = await oneDevice(3);
  const shutdown = new AbortController();
  let route: ((request: Request) => Promise<Response>) | undefined;
  // The route and its cache both refer to the error handler.
  const startRoute = () => {
    const onError = () => undefined;
    route = createSync(node.db, {
      rightsOf: () => ({ user: "ann", reads: ["north"], writes: [], kinds: ["task"] }),
      signal: shutdown.signal,
      onError,
    });
    return new WeakRef(onError);
  };
  const handler = startRoute();
  const db = await device.openTab({ fetch: async (url, init) => route?.(new Request(url, init)) ?? Response.error() });
  await db.sync();
  expect(await db.kinds.task.count()).toBe(3);

  shutdown.abort();
  route = undefined;
  await node.db.kinds.task.create({ area: "north", title: "later" });
  const isRetained = () => {
    collectGarbage();
    return handler.deref() !== undefined;
  };
  await expect.poll(isRetained, { timeout: 10_000 }).toBe(false);
}, 30_000);
