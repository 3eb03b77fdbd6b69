import type { MemberJson, NodePartnerJson, NodeStatus } from "@concordat/daemon";
import { formatDuration, formatTime } from "./quantity.js";
import { SELF, serverNames, shortName } from "./server-names.js";

/** A table that shows which changes each replica has received, according to this node. */
export interface RuvMatrix {
  /** The column names: this node, followed by the partners that have acknowledged changes. */
  readonly columns: readonly string[];
  readonly rows: readonly RuvRow[];
}

export interface RuvRow {
  readonly server: string;
  readonly shortName: string;
  /** The name of the node with this server UUID, if it is this node or a partner. */
  readonly owner: string | undefined;
  /** The time of the newest change from this server that has reached any replica. */
  readonly newest: string;
  readonly cells: readonly RuvCell[];
  /** The time up to which this node has purged the server's tombstones. */
  readonly purged: string;
}

export interface RuvCell {
  readonly isWhole: boolean;
  readonly text: string;
}

/**
 * Builds the table that compares this node's version vector with the vectors of `partners`. This node's row comes
 * first, followed by the servers with the newest changes.
 */
export const ruvMatrix = (
  status: NodeStatus,
  partners: readonly NodePartnerJson[] = status.partners,
  members: readonly MemberJson[] = [],
): RuvMatrix => {
  const { ruv, serverUuid, writerUuid = serverUuid } = status;
  const names = serverNames(status, members);
  const told = partners.flatMap(({ origin, acknowledged }) => (acknowledged ? [{ name: origin, acknowledged }] : []));
  const own = Object.fromEntries(Object.entries(ruv).map(([server, { seen }]) => [server, seen]));
  const vectors = [own, ...told.map(({ acknowledged }) => acknowledged)];
  const servers = [...new Set(vectors.flatMap((vector) => Object.keys(vector)))];
  const rows = servers.map((server): RuvRow & { readonly newestAt: string } => {
    // ISO timestamps in the same format sort correctly as strings.
    const newestAt =
      vectors
        .map((vector) => vector[server] ?? "")
        .toSorted()
        .at(-1) ?? "";
    const purged = ruv[server]?.purged;
    return {
      server,
      shortName: shortName(server),
      owner: names.get(server),
      newestAt,
      newest: formatTime(newestAt),
      cells: vectors.map((vector) => cellOf(vector[server], newestAt)),
      purged: purged === undefined ? "nothing" : `up to ${formatTime(purged)}`,
    };
  });
  return {
    columns: [SELF, ...told.map(({ name }) => name)],
    rows: rows.sort(
      (a, b) =>
        Number(b.server === writerUuid) - Number(a.server === writerUuid) ||
        b.newestAt.localeCompare(a.newestAt) ||
        a.server.localeCompare(b.server),
    ),
  };
};

const cellOf = (seen: string | undefined, newestAt: string): RuvCell => {
  if (seen === newestAt) return { isWhole: true, text: "all" };
  if (seen === undefined) return { isWhole: false, text: "nothing" };
  return { isWhole: false, text: `${formatDuration(Date.parse(newestAt) - Date.parse(seen))} behind` };
};
