import { Archive, Database, GitMerge, type LucideIcon, Server } from "lucide-preact";
import type { ComponentChildren } from "preact";
import type { Decisions } from "../../daemon/use-decisions.js";
import { usePolled } from "../../daemon/use-polled.js";
import { type AppRoute, hrefOf } from "../../model/app-route.js";
import { hasState } from "../../model/node-query.js";
import { labelOf, type NodeRow } from "../../model/node-rows.js";
import { formatBytes, formatCount } from "../../model/quantity.js";
import { Age } from "../age.js";
import { useShell } from "../shell-context.js";

export interface SummaryTilesProps {
  readonly rows: readonly NodeRow[];
  readonly decisions: Decisions;
}

/** Renders the key figures of the cluster, each as a link to its section. */
export const SummaryTiles = ({ rows, decisions: { all, hasMore } }: SummaryTilesProps) => {
  const { totals } = useShell().overview.status;
  return (
    <ul class="tiles">
      <NodeTile rows={rows} />
      <Tile
        icon={GitMerge}
        label="Open conflicts"
        to={{ view: "conflicts" }}
        value={`${formatCount(all.length)}${hasMore ? "+" : ""}`}
        note={all.length === 0 ? "Nothing to resolve" : "Waiting for a decision"}
        isWarning={all.length > 0}
      />
      <BackupTile />
      <Tile
        icon={Database}
        label="Entries"
        to={{ view: "table" }}
        value={formatCount(totals.liveEntries)}
        note={`${formatBytes(totals.recordBytes)} on this node`}
      />
    </ul>
  );
};

const NodeTile = ({ rows }: Pick<SummaryTilesProps, "rows">) => {
  const [online = 0, offline = 0, attention = 0] = (["online", "offline", "attention"] as const).map(
    (state) => rows.filter((row) => hasState(row, state)).length,
  );
  const notes = [
    ...(offline > 0 ? [`${formatCount(offline)} offline`] : []),
    ...(attention > 0 ? [`${formatCount(attention)} ${attention === 1 ? "needs" : "need"} attention`] : []),
  ];
  return (
    <Tile
      icon={Server}
      label="Nodes online"
      to={{ view: "nodes", sort: notes.length > 0 ? "Status" : undefined }}
      value={
        <>
          {formatCount(online)} <span class="of">of {formatCount(rows.length)}</span>
        </>
      }
      note={notes.join(", ") || (rows.length === 1 ? "No other nodes yet" : "No node is offline")}
      isWarning={notes.length > 0}
    />
  );
};

const BackupTile = () => {
  const { daemon, overview } = useShell();
  const [{ answer, failure }] = usePolled(daemon.backups);
  const tile = { icon: Archive, label: "Last backup", to: { view: "settings", tab: "backups" } } as const;
  if (answer?.last) {
    const { at, origin } = answer.last;
    const note = origin === undefined ? "On this node" : `On ${labelOf(origin)}`;
    return <Tile {...tile} value={<Age at={at} />} note={note} />;
  }
  if (answer && overview.status.site) return <Tile {...tile} value="—" note="Back up a full node instead" />;
  if (answer) return <Tile {...tile} value="Never" note="Make the first backup" isWarning />;
  return <Tile {...tile} value="—" note={failure === undefined ? "Loading…" : "Could not be read"} />;
};

interface TileProps {
  readonly icon: LucideIcon;
  readonly label: string;
  readonly to: AppRoute;
  readonly value: ComponentChildren;
  readonly note: string;
  readonly isWarning?: boolean;
}

const Tile = ({ icon: Icon, label, to, value, note, isWarning }: TileProps) => (
  <li>
    <a href={hrefOf(to)}>
      <span class="tile-label">
        <Icon />
        {label}
      </span>{" "}
      <span class="tile-value">{value}</span> <span class={isWarning ? "hint warning" : "hint"}>{note}</span>
    </a>
  </li>
);
