import type { NodePartnerJson } from "@concordat/daemon";
import { labelOf } from "../../model/node-rows.js";
import { type RuvRow, ruvMatrix } from "../../model/ruv-matrix.js";
import { SELF } from "../../model/server-names.js";
import { PagedTable } from "../paged-table.js";
import { Panel } from "../panel.js";
import { useOwnLabel, useShell } from "../shell-context.js";
import type { Column } from "../table.js";
import { ToneText } from "../tone-mark.js";

/** Renders this node's version vector, or compares it with the version vector that a partner has acknowledged. */
export const VersionVectorPanel = ({ partner }: { readonly partner: NodePartnerJson | undefined }) => {
  const { status, members } = useShell().overview;
  const { rows } = ruvMatrix(status, partner ? [partner] : [], members?.members);
  const here = useOwnLabel();
  if (rows.length === 0) return null;
  const columns = partner
    ? [...serverColumns(here), seenBy(`${here} has`, 0), seenBy(`${labelOf(partner.origin)} has`, 1)]
    : [...serverColumns(here), PURGED];
  return (
    <Panel
      title="Version vector"
      description={
        partner
          ? "How up to date each of the two nodes is known to be with the changes from each server."
          : "The newest change that this node has from each server."
      }
    >
      <PagedTable
        label="the version vector"
        columns={columns}
        rows={rows}
        keyOf={({ server }) => server}
        pageSize={10}
      />
    </Panel>
  );
};

const serverColumns = (here: string): readonly Column<RuvRow>[] => [
  {
    label: "Changes from",
    cell: ({ server, shortName, owner }) => (
      <>
        {owner !== undefined && (owner === SELF ? here : labelOf(owner))}{" "}
        <code class="soft" title={server}>
          {shortName}
        </code>
      </>
    ),
  },
  { label: "Newest change", cell: ({ newest }) => <span class="figure">{newest}</span> },
];

const PURGED: Column<RuvRow> = { label: "Purged", cell: ({ purged }) => purged };

const seenBy = (label: string, index: number): Column<RuvRow> => ({
  label,
  cell: ({ cells }) => (cells[index]?.isWhole ? <ToneText tone="well">all</ToneText> : cells[index]?.text),
});
