import type { ImportSummary } from "@concordat/import/write";
import { Undo2 } from "lucide-preact";
import { listImports } from "../../daemon/import-api.js";
import { describeUndo, undoAct } from "../../daemon/undo-act.js";
import { useReading } from "../../daemon/use-reading.js";
import { importAct } from "../../model/data/done-acts.js";
import { fileName } from "../../model/data/transaction-text.js";
import { formatTime } from "../../model/quantity.js";
import { ActionButton } from "../action-button.js";
import { Badge } from "../badge.js";
import { useData } from "../data/data-context.js";
import { useHeadingFocus } from "../data/use-heading-focus.js";
import { Panel } from "../panel.js";
import { type Column, Table } from "../table.js";

const IMPORTS_SHOWN = 20;

/** Lists the recent imports on this node, including those made with `concordat import`, and lets the user undo them. */
export const ImportList = ({ onUndone }: { readonly onUndone: (text: string, isWhole: boolean) => void }) => {
  const { api, feed, acts, canWrite, command } = useData();
  const imports = useReading(feed, "imports", listImports).value?.slice(0, IMPORTS_SHOWN) ?? [];
  useHeadingFocus(imports.filter(isUndone).length);
  if (imports.length === 0) return null;
  const undo = async ({ id, file }: ImportSummary): Promise<void> => {
    const act = importAct(fileName(file), id);
    const left = await undoAct(api, act);
    // Undoing an import is irreversible. Clear the undo history, so that Ctrl+Z does not undo an earlier action
    // instead.
    acts.dismiss();
    onUndone(await describeUndo(api, act, left), left.count === 0);
    feed.tell(undefined);
  };
  const columns: readonly Column<ImportSummary>[] = [
    { label: "File", cell: ({ file }) => <bdi title={file}>{fileName(file)}</bdi> },
    { label: "When", cell: ({ startedAt }) => <time dateTime={startedAt}>{formatTime(startedAt)}</time> },
    { label: "State", cell: stateOf },
    {
      label: "Actions",
      type: "actions",
      cell: (one) =>
        canWrite &&
        !isUndone(one) && (
          <ActionButton
            label="Undo…"
            about={`the import of ${fileName(one.file)}`}
            icon={Undo2}
            isSmall
            isDangerous
            title={`Undo the import of ${fileName(one.file)}?`}
            command={command.isProgram ? undefined : `concordat import --undo ${one.id.slice(0, 8)}${command.suffix}`}
            action="Undo and replace the imported values"
            run={() => undo(one)}
          >
            <p>
              This deletes the entries that the import created, and restores the previous values of the other entries.
              Changes that were made after the import are kept.
            </p>
          </ActionButton>
        ),
    },
  ];
  return (
    <Panel title="Recent imports">
      <Table label="Recent imports" columns={columns} rows={imports} keyOf={({ id }) => id} />
    </Panel>
  );
};

const isUndone = ({ undoneAt, left }: ImportSummary): boolean => undoneAt !== undefined && left === undefined;

const stateOf = ({ undoneAt, left, isComplete }: ImportSummary) => {
  if (left !== undefined) return <Badge tone="warning">Partly undone</Badge>;
  if (undoneAt !== undefined) return <Badge>Undone</Badge>;
  return isComplete ? <Badge tone="well">Imported</Badge> : <Badge tone="warning">Interrupted</Badge>;
};
