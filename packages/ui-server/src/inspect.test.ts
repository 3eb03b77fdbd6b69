import { openReplica } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, test } from "vitest";
import { inspect } from "./inspect.js";

test("inspect() rejects for a closed replica without crashing the application", async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  await replica.close();
  await expect(inspect(replica, {}, () => ".")).rejects.toMatchObject({ code: "closed" });
});

test("inspect() explains how to copy the web UI's files when they are missing from a bundle", async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  const message = /Copy node_modules\/concordat\S+\/ui to \/app\/ui/;
  await expect(inspect(replica, {}, () => "/app/ui")).rejects.toThrow(message);
  await replica.close();
});
