import type { OwnChanges } from "./acknowledgements.js";
import type { Database } from "./database.js";
import { isServerOf } from "./site-state.js";
import { isWriterOf } from "./writer-uuid.js";

/**
 * Describes the changes that were made on this node. At a site, that includes the changes made before the site last
 * copied its full node's data.
 */
export const ownChangesOf = ({ latestWriter, serverUuid, site, state, table, writerUuid }: Database): OwnChanges => ({
  ruv: state.ruv,
  uncovered: state.uncovered,
  sequence: state.head.sequence,
  writers: [writerUuid, latestWriter],
  isOwn: (server) => isWriterOf(serverUuid, server) || (site !== undefined && isServerOf(site.rights, server)),
  indexOf: (server) => (table.has(server) ? table.indexOf(server) : undefined),
});
