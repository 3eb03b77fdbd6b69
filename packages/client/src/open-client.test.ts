import { afterEach, expect, test, vi } from "vitest";
import { memoryClientStorage, openClient } from "./index.js";

const kinds = { task: { area: { type: "string" } } } as const;

afterEach(() => void vi.unstubAllGlobals());

const open = () => openClient({ url: "/sync", user: "ann", kinds, storage: memoryClientStorage(), autoSync: false });

test("the client works without crypto.subtle, as on plain HTTP", async () => {
  vi.stubGlobal("crypto", { getRandomValues: crypto.getRandomValues.bind(crypto) });
  const db = await open();
  const uuid = await db.kinds.task.create({ area: "home" });
  expect((await db.kinds.task.get(uuid))?.attributes).toEqual({ area: "home" });
  await db.close();
});

test("the client names the missing function if the runtime has no random numbers", async () => {
  vi.stubGlobal("crypto", undefined);
  await expect(open()).rejects.toThrow("crypto.getRandomValues");
});
