import { afterEach, beforeEach, describe } from "vitest";
import { describeCommits } from "./commit-conformance.js";
import { describeModel } from "./model-conformance.js";
import { describePlace } from "./place-conformance.js";
import { describeReads } from "./read-conformance.js";
import { describeScans } from "./scan-conformance.js";
import type { StorageFixture } from "./storage-fixture.js";

/**
 * Defines a Vitest suite that tests an adapter against the whole contract of `Storage`, `Store` and `Snapshot`. It
 * calls `create` before each test, and opens and closes the returned storage.
 *
 * The suite does not check that a resolved commit survives a power failure, so test that separately.
 *
 * @example
 * ```ts
 * import { memoryStorage } from "@concordat/storage";
 * import { describeStorage } from "@concordat/storage/testing";
 *
 * describeStorage("memory", async () => ({ storage: memoryStorage(), cleanup: async () => {} }));
 * ```
 */
export const describeStorage = (name: string, create: () => Promise<StorageFixture>): void => {
  describe(`${name} conforms to the Storage contract`, { timeout: TIMEOUT_MS }, () => {
    let fixture: StorageFixture;

    beforeEach(async () => {
      fixture = await create();
      await fixture.storage.open();
    });

    afterEach(async () => {
      await fixture.storage.close();
      await fixture.cleanup();
    });

    describeReads(() => fixture);
    describeScans(() => fixture);
    describeCommits(() => fixture);
    describePlace(() => fixture);
    describeModel(() => fixture);
  });
};

/** Hundreds of synced commits take seconds on a busy disk. */
const TIMEOUT_MS = 30_000;
