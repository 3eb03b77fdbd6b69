import type { BackupFileJson, BackupsAnswer } from "@concordat/daemon";
import { Archive, Download } from "lucide-preact";
import { useState } from "preact/hooks";
import { backupAddress } from "../../daemon/daemon.js";
import { usePolled } from "../../daemon/use-polled.js";
import { durationChoice } from "../../model/durations.js";
import { labelOf } from "../../model/node-rows.js";
import { formatBytes, formatCount, formatEntries, formatTime } from "../../model/quantity.js";
import type { Tone } from "../../model/tone.js";
import { Age } from "../age.js";
import { Badge } from "../badge.js";
import { Button, LinkButton } from "../button.js";
import { Callout } from "../callout.js";
import { EmptyState } from "../empty-state.js";
import { Fact, Facts } from "../facts.js";
import { PagedTable } from "../paged-table.js";
import { Panel } from "../panel.js";
import { useShell } from "../shell-context.js";
import type { Column } from "../table.js";

/** Renders the node's backups, with buttons to create and download a backup. */
export const BackupPanel = () => {
  const { daemon, can, overview, poll } = useShell();
  const [{ answer, failure }, reload] = usePolled(daemon.backups);
  const [told, setTold] = useState<{ readonly tone: Tone; readonly text: string } | undefined>();
  const isRunning = told?.tone === "under-way";
  const backUp = async (): Promise<void> => {
    if (isRunning) return;
    setTold({ tone: "under-way", text: "Backing up. The backup continues even if you leave this page." });
    try {
      const { last, directory } = await daemon.backUp();
      setTold({ tone: "well", text: `Backed up ${formatEntries(last?.entries ?? 0)} to ${directory}.` });
    } catch (error) {
      setTold({ tone: "trouble", text: (error as Error).message });
    }
    reload();
    poll();
  };
  return (
    <Panel
      title="Backups"
      description="Replication also copies mistakes to every node, so keep backups on another machine."
      actions={
        <>
          {can.downloadBackup && !answer?.isEncrypted && (
            <LinkButton icon={Download} href={backupAddress()} download={downloadName(overview.at)}>
              Download a new backup
            </LinkButton>
          )}
          {can.operate && (
            <Button variant="primary" icon={Archive} aria-disabled={isRunning} onClick={() => void backUp()}>
              Back up now
            </Button>
          )}
        </>
      }
    >
      <div class="outcome-lines" role="status">
        {told && <Callout tone={told.tone}>{told.text}</Callout>}
        {failure !== undefined && <Callout tone="trouble">{failure}</Callout>}
      </div>
      {answer && <Backups answer={answer} />}
    </Panel>
  );
};

const downloadName = (at: string): string =>
  `concordat-${at.slice(0, "2026-01-02T12:00:00".length).replaceAll(":", "-")}Z.backup`;

const Backups = ({ answer: { last, schedule, directory, files, isEncrypted } }: { readonly answer: BackupsAnswer }) => {
  const { can } = useShell();
  return (
    <>
      <Facts>
        <Fact name="Last backup">
          {last ? <Age at={last.at} /> : "Never"}
          {last && (
            <span class="under">
              {formatEntries(last.entries)}, on {last.origin === undefined ? "this node" : labelOf(last.origin)}
            </span>
          )}
        </Fact>
        <Fact name="Automatic backups">
          {schedule ? `Every ${durationChoice(schedule.everySeconds * 1_000).label.replace(/^1 /, "")}` : "Off"}
          <span class="under">
            {schedule ? `The newest ${formatCount(schedule.keep)} are kept` : "Add [backup] to server.toml"}
          </span>
        </Fact>
        <Fact name="Encryption">{isEncrypted && "On (age)"}</Fact>
        <Fact name="Directory" isWide>
          <code>{directory}</code>
        </Fact>
      </Facts>
      {files.length === 0 ? (
        <EmptyState icon={Archive} title="No backups in this directory yet">
          A backup is a consistent copy of this node's data in one file. The node stays available during a backup.
        </EmptyState>
      ) : (
        <PagedTable
          label="backups"
          columns={can.operate ? [...COLUMNS, DOWNLOAD] : COLUMNS}
          rows={files}
          keyOf={({ name }) => name}
          pageSize={10}
        />
      )}
    </>
  );
};

const COLUMNS: readonly Column<BackupFileJson>[] = [
  { label: "Made", cell: ({ createdAt }) => <time dateTime={createdAt}>{formatTime(createdAt)}</time> },
  { label: "File", type: "wide", cell: ({ name }) => <code>{name}</code> },
  { label: "Entries", type: "number", cell: ({ entries }) => formatCount(entries) },
  { label: "Size", type: "number", cell: ({ bytes }) => formatBytes(bytes) },
];

const DOWNLOAD: Column<BackupFileJson> = {
  label: "Actions",
  type: "actions",
  cell: ({ name, hasIdentity }) =>
    hasIdentity ? (
      <Badge>Contains private keys</Badge>
    ) : (
      <LinkButton variant="quiet" icon={Download} href={backupAddress(name)} download={name}>
        Download<span class="unseen"> {name}</span>
      </LinkButton>
    ),
};
