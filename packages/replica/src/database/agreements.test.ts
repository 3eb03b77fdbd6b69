import { type DomainUuid, randomUuid, type ServerUuid } from "@concordat/crdt";
import { DEFAULT_LIMITS } from "@concordat/protocol";
import { memoryStorage } from "@concordat/storage";
import { expect, test } from "vitest";
import { seededRandom } from "../../../../scripts/testing/seeded-random.js";
import { REPLICA_LIMITS } from "../runtime/replica-limits.js";
import { systemRandom } from "../runtime/system-ports.js";
import { CommitBuilder } from "./commit-builder.js";
import { Database } from "./database.js";
import { identityOperations } from "./meta.js";

test("the number of agreement rows stays bounded if a partner keeps changing its server UUID", async () => {
  const random = seededRandom(1);
  const storage = memoryStorage();
  await storage.open();
  const identity = {
    domainUuid: randomUuid<DomainUuid>(random.bytes(16)),
    serverUuid: randomUuid<ServerUuid>(random.bytes(16)),
    refreshFrom: undefined,
  };
  const store = await storage.openStore("one");
  const database = new Database("one", store, identity, DEFAULT_LIMITS, systemRandom);
  await new CommitBuilder(database).commit(identityOperations(identity));
  for (let micros = 1; micros <= REPLICA_LIMITS.agreementsMax + 10; micros += 1) {
    database.agreements.observe(randomUuid<ServerUuid>(random.bytes(16)), micros);
    await store.commit({ operations: database.agreements.takeOperations() });
  }
  const read = await Database.open("one", store, DEFAULT_LIMITS);
  expect(read?.agreements.beyond(0)).toHaveLength(REPLICA_LIMITS.agreementsMax);
  expect(read?.agreements.beyond(10)).toHaveLength(REPLICA_LIMITS.agreementsMax);
  await storage.close();
});
