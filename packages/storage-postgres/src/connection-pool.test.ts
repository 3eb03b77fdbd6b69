import { expect, inject, test } from "vitest";
import { postgresStorage } from "./index.js";

const url = inject("postgresUrl");

test.skipIf(url === undefined)("a read that is still connecting fails when the storage closes", async () => {
  const storage = postgresStorage(`${url}?schema=closed_snapshot`, { reconnectMs: 3_600_000 });
  await storage.open();
  const reading = (await storage.openStore("main")).snapshot();
  await Promise.all([expect(reading).rejects.toMatchObject({ code: "store_closed" }), storage.close()]);
});
