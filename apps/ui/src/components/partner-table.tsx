import { useContext } from "preact/hooks";
import type { Daemon } from "../daemon/daemon.js";
import type { RefreshControl } from "../daemon/use-refresh.js";
import { highestLagMs, type LagHistories, type LagHistory } from "../model/lag-history.js";
import type { PartnerRow } from "../model/partner-rows.js";
import { formatDuration } from "../model/quantity.js";
import { CanAct } from "./can-act.js";
import { CommandLine } from "./command-line.js";
import { LagSparkline } from "./lag-sparkline.js";
import { PauseButton } from "./pause-button.js";
import { Section } from "./section.js";
import { StackedTable } from "./stacked-table.js";
import { ToneText } from "./tone-mark.js";

export interface PartnerTableProps {
  readonly daemon: Daemon;
  readonly rows: readonly PartnerRow[];
  readonly lags: LagHistories;
  readonly suffix: string;
  readonly refresh: RefreshControl;
  readonly onDone: () => void;
}

export const PartnerTable = ({ rows, lags, ...actions }: PartnerTableProps) => (
  <Section title="Partners">
    {rows.length === 0 ? (
      <div class="empty">
        <p>
          This node has no replication partners. Create an invitation token for another node, or join an existing
          cluster.
        </p>
        <CommandLine command={`concordat invite${actions.suffix}`} />
      </div>
    ) : (
      <StackedTable
        columns={["Partner", "State", "Lag", "Last five minutes", "Partner's lag", "Last exchange", "Received"]}
        hasActions
      >
        {rows.map((row) => (
          <Row key={row.origin} row={row} lag={lags.get(row.origin)} {...actions} />
        ))}
      </StackedTable>
    )}
  </Section>
);

interface RowProps extends Omit<PartnerTableProps, "rows" | "lags"> {
  readonly row: PartnerRow;
  readonly lag: LagHistory | undefined;
}

const Row = ({ row, lag, daemon, suffix, refresh, onDone }: RowProps) => {
  const canAct = useContext(CanAct);
  return (
    <tr>
      <th scope="row">
        {row.origin}
        <span class="under">{row.type}</span>
      </th>
      <td class="wide">
        <ToneText tone={row.tone}>{row.state}</ToneText>
        {row.message !== undefined && <span class="under">{row.message}</span>}
      </td>
      <td class="figure" data-label="Lag">
        {row.lag ?? NOT_APPLICABLE}
      </td>
      <td data-label="Last five minutes">
        {lag && row.lag !== undefined && <LagSparkline history={lag} label={lagLabel(row.lag, lag)} />}
      </td>
      <td class="figure" data-label="Partner's lag">
        {row.behind ?? NOT_APPLICABLE}
      </td>
      <Lines label="Last exchange" lines={row.exchanged} />
      <Lines label="Received" lines={row.received} />
      <td class="actions wide">
        {canAct && (
          <button
            type="button"
            disabled={!row.canRefresh || refresh.run?.kind === "running"}
            onClick={() => refresh.ask(row.origin)}
          >
            Refresh<span class="unseen"> from {row.origin}</span>
          </button>
        )}{" "}
        <PauseButton daemon={daemon} origin={row.origin} isPaused={row.isPaused} suffix={suffix} onDone={onDone} />
      </td>
    </tr>
  );
};

const Lines = ({ label, lines: [first, ...others] }: { readonly label: string; readonly lines: readonly string[] }) => (
  <td class="figure" data-label={label}>
    {first}
    {others.map((line) => (
      <span class="under" key={line}>
        {line}
      </span>
    ))}
  </td>
);

const NOT_APPLICABLE = "—";

const lagLabel = (now: string, history: LagHistory): string => {
  const highestMs = highestLagMs(history);
  return highestMs === undefined ? "lag: unknown" : `lag: now ${now}, highest ${formatDuration(highestMs)}`;
};
