import type { NodeRow } from "../../model/node-rows.js";
import { formatDuration } from "../../model/quantity.js";
import { Age } from "../age.js";
import { PagedTable } from "../paged-table.js";
import { Panel } from "../panel.js";
import type { Column } from "../table.js";
import { LinkState } from "./link-panel.js";
import { NodeLink } from "./node-facts.js";

interface Link {
  readonly origin: string;
  readonly state: string;
  readonly lagSeconds?: number | undefined;
}

const COLUMNS: readonly Column<Link>[] = [
  { label: "Partner", cell: ({ origin }) => <NodeLink name={origin} /> },
  { label: "State", cell: ({ state }) => <LinkState state={state} /> },
  {
    label: "Lag",
    type: "number",
    cell: ({ lagSeconds }) => (lagSeconds === undefined ? "—" : formatDuration(lagSeconds * 1_000)),
  },
];

/** Lists a node's replication links. For another node, the links come from that node's latest report. */
export const LinkTable = ({ row, rows }: { readonly row: NodeRow; readonly rows: readonly NodeRow[] }) => {
  // Sites report rarely, so the link state in a site's report would be stale.
  const report = row.isSelf || row.role === "site" ? undefined : row.member?.report;
  const links = row.isSelf ? ownLinks(rows) : (report?.pullsFrom ?? []);
  if (links.length === 0) return null;
  return (
    <Panel
      title="Links"
      description={
        report ? (
          <>
            The partners that this node pulls changes from, as reported <Age at={report.at} />.
          </>
        ) : (
          "The partners that this node replicates with directly."
        )
      }
    >
      <PagedTable label="links" columns={COLUMNS} rows={links} keyOf={({ origin }) => origin} pageSize={10} />
    </Panel>
  );
};

/** Returns this node's links, with the full nodes before the sites. */
const ownLinks = (rows: readonly NodeRow[]): readonly Link[] =>
  rows
    .toSorted((one, other) => Number(one.role === "site") - Number(other.role === "site"))
    .flatMap(({ name, partner }) =>
      partner
        ? [{ origin: name, state: partner.state, lagSeconds: partner.connected ? partner.lag?.seconds : undefined }]
        : [],
    );
