import { type MembershipService, RETIRED_RIGHTS } from "@concordat/membership";
import { openReplica, ReplicaError } from "@concordat/replica";
import { memoryStorage } from "@concordat/storage";
import { expect, onTestFinished, test, vi } from "vitest";
import { leaveIfRetired } from "./leave-if-retired.js";

// The replica also erases a withdrawn area in the background, but that job may be late or may fail.
test("a retired site leaves only after it has replaced its database", async () => {
  const storage = memoryStorage();
  const replica = await openReplica({ storage });
  onTestFinished(() => replica.close());
  const status = { ...replica.status(), site: RETIRED_RIGHTS, partners: [{ connected: true }] };
  vi.spyOn(replica, "status").mockReturnValue(status as never);
  const remove = vi.fn(() => storage.names());
  const service = { site: RETIRED_RIGHTS, remove } as unknown as MembershipService;
  const [original] = await storage.names();

  const outcome = { kind: "refused", reason: "Disk full.", remedy: "" } as const;
  vi.spyOn(replica, "compact").mockRejectedValueOnce(
    new ReplicaError("replacement_refused", "Disk full.", { outcome }),
  );
  expect(await leaveIfRetired(service, replica, "shop-7")).toBe(false);
  expect(remove).not.toHaveBeenCalled();

  expect(await leaveIfRetired(service, replica, "shop-7")).toBe(true);
  expect(remove).toHaveResolvedWith([expect.not.stringContaining(original ?? "")]);
});
