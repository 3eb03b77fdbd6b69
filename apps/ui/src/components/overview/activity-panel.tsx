import { Network } from "lucide-preact";
import type { Activity } from "../../model/activity.js";
import { formatBytes, formatCount, formatDuration, formatEntries, latestOf } from "../../model/quantity.js";
import { Age } from "../age.js";
import { EmptyState } from "../empty-state.js";
import { Fact, Facts } from "../facts.js";
import { Panel } from "../panel.js";
import { useShell } from "../shell-context.js";
import { TimeChart } from "../time-chart.js";

/** Renders this node's replication activity. */
export const ActivityPanel = ({ activity }: { readonly activity: Activity }) => {
  const { overview } = useShell();
  const { partners, startedAt } = overview.status;
  if (partners.length === 0) {
    return (
      <Panel title="Replication activity">
        <EmptyState icon={Network} title="This node does not replicate yet">
          Once another node has joined, the changes that arrive from it are charted here.
        </EmptyState>
      </Panel>
    );
  }
  const connected = partners.filter((partner) => partner.connected);
  const lags = connected.flatMap(({ lag, behindBy }) => [lag?.seconds ?? 0, behindBy?.seconds ?? 0]);
  const lastAt = latestOf(partners.flatMap(({ lastPullAt, lastSuppliedAt }) => [lastPullAt, lastSuppliedAt]));
  const entries = partners.reduce((sum, { entriesApplied }) => sum + entriesApplied, 0);
  const bytes = partners.reduce((sum, { bytesReceived }) => sum + bytesReceived, 0);
  const rates = activity.map(({ entriesPerSecond }) => entriesPerSecond);
  return (
    <Panel title="Replication activity">
      <div class="chart-card">
        <Facts>
          <Fact name="Connected partners">
            {formatCount(connected.length)} of {formatCount(partners.length)}
          </Fact>
          <Fact name="Highest lag">{lags.length === 0 ? "—" : formatDuration(Math.max(...lags) * 1_000)}</Fact>
          <Fact name="Last exchange">{lastAt === undefined ? "Never" : <Age at={lastAt} />}</Fact>
          <Fact name="Received">
            {formatEntries(entries)} · {formatBytes(bytes)}
            <span class="under">
              since the start <Age at={startedAt} />
            </span>
          </Fact>
        </Facts>
        <figure>
          <figcaption class="hint">Entries received per second, while this page is open</figcaption>
          <TimeChart
            label={`At most ${formatEntries(Math.round(Math.max(0, ...rates)))} per second in the last five minutes`}
            timesMs={activity.map(({ atMs }) => atMs)}
            values={rates}
            scaleMin={10}
            format={formatCount}
          />
        </figure>
      </div>
    </Panel>
  );
};
