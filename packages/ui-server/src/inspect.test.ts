import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, test } from "vitest";
import { inspect } from "./inspect.js";

test("a closed replica has no page, and the program goes on", async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  await replica.close();
  await expect(inspect(replica, {}, () => ".")).rejects.toMatchObject({ code: "closed" });
});

test("a bundle without the page is told where to copy it from, and to", async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  const message = /copy node_modules\/concordat\S+\/ui to \/app\/ui/;
  await expect(inspect(replica, {}, () => "/app/ui")).rejects.toThrow(message);
  await replica.close();
});
