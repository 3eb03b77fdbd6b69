import type { Operation } from "@concordat/client/protocol";
import type { Layout } from "../../request/layout.js";
import { type ReceivedWrite, unpackWrite } from "../../request/received-request.js";
import type { UserRights } from "../../request/user-rights.js";

/** The maximum number of a client's transactions that share a commit. All other writers wait for that commit. */
const GROUP_WRITES_MAX = 25;

/** The maximum size of a group's operations. For larger transactions, the commit is a small part of the work. */
const GROUP_BYTES_MAX = 65_536;

/**
 * Returns the first of `writes` that may share one durable commit, or no writes if the first must be committed alone.
 *
 * With `allows`, nothing is shared. That callback may read the replica directly, and would then miss the earlier
 * transactions of its group.
 */
export const commitGroupOf = (writes: readonly ReceivedWrite[], { hasAllows, layout }: UserRights): ReceivedWrite[] => {
  if (hasAllows || writes.length < 2) return [];
  const group: ReceivedWrite[] = [];
  let bytes = 0;
  for (const write of writes.slice(0, GROUP_WRITES_MAX)) {
    // A resent, withdrawn or malformed transaction needs further steps before it can be queued.
    if (write.operations === undefined || write.token !== undefined || write.withdrawn || write.malformed) break;
    bytes += write.operations.length;
    if (bytes > GROUP_BYTES_MAX) break;
    const { operations } = unpackWrite(write);
    // A retry rewrites all rows of its counters, so other writers get a turn after each retry.
    if (operations.some(hasRepeats)) break;
    group.push(write);
    // Children follow their parent only at the commit, and the rights of later transactions depend on where they are.
    if (operations.some((operation) => mayCascade(operation, layout))) break;
  }
  return group.length > 1 ? group : [];
};

const hasRepeats = ({ changes }: Operation): boolean => {
  for (const name in changes) if (changes[name]?.merge === "counter" && changes[name].repeats) return true;
  return false;
};

const mayCascade = ({ changes, kind, op }: Operation, { areaAttribute, kinds }: Layout): boolean => {
  const movesEntry = (stored: string) =>
    stored === areaAttribute || kinds.byName.get(kind)?.byStored.get(stored)?.rules.belongs;
  return op === "delete" || (op === "modify" && Object.keys(changes).some(movesEntry));
};
