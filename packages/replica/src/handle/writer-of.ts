import type { LiveSettings } from "../api/live-settings.js";
import { ReplicaError } from "../api/replica-error.js";
import { expectAllowed } from "../database/damage-state.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { closedError } from "../query/queries.js";
import type { MemberLinks } from "../replication/link/member-links.js";
import type { Remedies } from "../replication/link/remedies.js";
import type { Writer } from "../transaction/writer.js";

export interface WriteServices extends Pick<ReplicaContext, "closing" | "served"> {
  readonly live: LiveSettings;
  readonly memberLinks: MemberLinks;
  readonly remedies: Remedies;
  readonly writer: Writer;
}

/** @throws ReplicaError `closed`, `database_corrupt` or `read_only`. */
export const writerOf = ({ closing, live, memberLinks, remedies, served, writer }: WriteServices): Writer => {
  if (closing.aborted) throw closedError();
  expectAllowed(served.current, "write");
  if (memberLinks.awaitsFirstCopy())
    throw new ReplicaError(
      "read_only",
      "This site has not copied its areas yet, and the copy would discard this write. Retry once the site has reached a full node.",
    );
  if (!live.readOnly) return writer;
  const ofSetting = `This node is read-only. Send the write to another node, or ${remedies.takeWrites}.`;
  throw new ReplicaError("read_only", memberLinks.readOnlyMessage ?? ofSetting);
};
