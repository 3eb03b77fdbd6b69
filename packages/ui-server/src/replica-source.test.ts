import { openReplica } from "@concordat/replica";
import { RELEASE } from "@concordat/replica/internal";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test } from "vitest";
import { replicaSource } from "./replica-source.js";

test("the overview has the version of Concordat, and not the version of this package", async () => {
  const replica = await openReplica({ storage: memoryStorage() });
  onTestFinished(() => replica.close());
  const { status } = await replicaSource(replica, { name: "test", isReadOnly: true }).overview(0);
  expect(status.version).toBe(RELEASE);
});
