import type { RefusedConnectionJson } from "@concordat/daemon";
import { formatCount } from "../../model/quantity.js";
import { Age } from "../age.js";
import { Panel } from "../panel.js";
import { useShell } from "../shell-context.js";
import { type Column, Table } from "../table.js";

const COLUMNS: readonly Column<RefusedConnectionJson>[] = [
  { label: "From", cell: ({ from }) => from || "Unknown" },
  { label: "Reason", type: "wide", cell: ({ message }) => <span class="long-text">{message}</span> },
  { label: "Attempts", type: "number", cell: ({ count }) => formatCount(count) },
  { label: "Last attempt", type: "number", cell: ({ lastAt }) => <Age at={lastAt} /> },
];

export const RefusedConnections = () => {
  const { refusedConnections } = useShell().overview.status;
  if (refusedConnections.length === 0) return null;
  return (
    <Panel title="Refused connections">
      <Table
        label="refused connections"
        columns={COLUMNS}
        rows={refusedConnections}
        keyOf={({ from, code, message }) => `${from} ${code} ${message}`}
      />
    </Panel>
  );
};
