import type { ChangeId } from "./change-id.js";

/**
 * Thrown when one change ID has two different values. This means that two replicas wrote with the same server UUID,
 * because a disk was cloned or rolled back. Replication must stop instead of picking one value.
 */
export class DuplicateChangeError extends Error {
  override readonly name = "DuplicateChangeError";
  readonly code = "duplicate_server_uuid";

  constructor(readonly changeId: ChangeId) {
    super(
      `Change ${changeId.ts} of server ${changeId.server} has two different values, so that server's data was probably cloned or rolled back.`,
    );
  }
}
