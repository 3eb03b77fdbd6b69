import type { NodeStatus } from "@concordat/daemon";
import type { Daemon } from "../daemon/daemon.js";
import { formatAge, formatBytes, formatCount } from "../model/quantity.js";
import { ReloadButton } from "./reload-button.js";

export interface NodeFactsProps {
  readonly daemon: Daemon;
  readonly status: NodeStatus;
  readonly nowMs: number;
  readonly suffix: string;
  readonly onDone: () => void;
}

export const NodeFacts = ({ daemon, status, nowMs, suffix, onDone }: NodeFactsProps) => {
  const { rollback, serverLimit, totals, version, startedAt } = status;
  return (
    <div class="facts">
      <dl>
        <Fact name="Entries" value={formatCount(totals.liveEntries)} />
        <Fact name="Tombstones" value={formatCount(totals.tombstones)} />
        <Fact name="Record size" value={formatBytes(totals.recordBytes)} />
        <Fact name="Local writes" value={status.readOnly ? "rejected (read-only)" : "accepted"} />
        <Fact name="Started" value={formatAge(startedAt, nowMs)} />
        <Fact name="Version" value={version} />
        {rollback && (
          <Fact
            name="Disk rollback"
            value={`detected ${formatAge(rollback.noticedAt, nowMs)}, entries recovered: ${formatCount(rollback.recoveredEntries)}`}
          />
        )}
        {serverLimit && (
          <Fact
            name="Rollback protection"
            value={`${serverLimit.isReached ? "off" : "on"}, ${formatCount(status.servers)} of ${formatCount(serverLimit.serversMax)} version vector rows used`}
          />
        )}
      </dl>
      <ReloadButton daemon={daemon} suffix={suffix} onDone={onDone} />
    </div>
  );
};

const Fact = ({ name, value }: { readonly name: string; readonly value: string }) => (
  <div>
    <dt>{name}</dt>
    <dd>{value}</dd>
  </div>
);
