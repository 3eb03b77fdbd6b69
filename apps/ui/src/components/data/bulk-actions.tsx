import type { EntryJson } from "@concordat/http-api/json";
import { Download, Pencil, Trash2, X } from "lucide-preact";
import { useState } from "preact/hooks";
import { fileAddress, type ListQuery } from "../../daemon/data-api.js";
import type { Selection } from "../../daemon/use-selection.js";
import { mayWrite } from "../../model/data/areas.js";
import type { Column } from "../../model/data/columns.js";
import { formatCount, formatEntries } from "../../model/quantity.js";
import { Button, LinkButton } from "../button.js";
import { Callout } from "../callout.js";
import { BulkEditDialog } from "./bulk-edit-dialog.js";
import { useData } from "./data-context.js";
import { DeleteDialog } from "./delete-dialog.js";

export interface BulkActionsProps {
  readonly selection: Selection;
  readonly columns: readonly Column[];
  /** The rows on the current page, which provide sample values for choosing an input type. */
  readonly rows: readonly EntryJson[];
  /** The query that selects all matching entries, including the condition on their kind. */
  readonly found: Pick<ListQuery, "search" | "typos" | "filter">;
  /** The label of the button that selects all matches, or `undefined` if they are all on this page. */
  readonly more: string | undefined;
}

/**
 * An open dialog. The dialog keeps its original set of entries, even if they disappear from the table while it is open.
 */
interface OpenDialog {
  readonly action: "edit" | "delete";
  readonly entries: readonly EntryJson[];
  readonly readOnlyCount: number;
}

/** Renders the actions for the selected entries. Each action can be undone in one step. */
export const BulkActions = ({ selection, rows, columns, found, more }: BulkActionsProps) => {
  const { writer, acts, canWrite, areas } = useData();
  const { entries, list, scope, problem, tick, selectMatches } = selection;
  const [dialog, setDialog] = useState<OpenDialog | undefined>();
  const count = formatCount(entries.length);
  const isEmpty = entries.length === 0 && scope === "page";
  const writable = canWrite && scope !== "finding" ? entries.filter((one) => mayWrite(areas, one.attributes)) : [];
  const open = (action: OpenDialog["action"]): void =>
    setDialog({ action, entries: writable, readOnlyCount: entries.length - writable.length });
  const close = (): void => setDialog(undefined);
  const leftOut = dialog !== undefined && dialog.readOnlyCount > 0 && (
    <Callout tone="warning">
      This site can only read {formatCount(dialog.readOnlyCount)} of the{" "}
      {formatCount(dialog.readOnlyCount + dialog.entries.length)} selected entries. Those entries are skipped.
    </Callout>
  );
  const words = { page: `${count} selected`, finding: `Selecting… ${count}`, matches: `All ${count} matches selected` };
  return (
    <>
      <div class={isEmpty ? "bulk-actions" : "bulk-actions active"}>
        <strong role="status" aria-busy={scope === "finding"}>
          {!isEmpty && words[scope]}
        </strong>
        {!isEmpty && (
          <>
            {more !== undefined && (
              <Button variant="quiet" onClick={scope === "page" ? selectMatches : () => tick(selection.ticked)}>
                {scope === "page" ? more : "Select only this page"}
              </Button>
            )}
            {problem !== undefined && (
              <span role="alert" class="problem">
                {problem}
              </span>
            )}
            <span class="bulk-buttons">
              {writable.length > 0 && (
                <Button icon={Pencil} isSmall onClick={() => open("edit")}>
                  Edit
                </Button>
              )}
              <LinkButton
                icon={Download}
                isSmall
                href={fileAddress("csv", scope === "page" ? { uuids: entries.map(({ uuid }) => uuid) } : found)}
                download="entries.csv"
              >
                Export
              </LinkButton>
              {writable.length > 0 && (
                <Button icon={Trash2} isSmall onClick={() => open("delete")}>
                  Delete
                </Button>
              )}
              <Button variant="quiet" icon={X} aria-label="Clear the selection" onClick={() => tick(new Set())} />
            </span>
          </>
        )}
      </div>
      {dialog?.action === "edit" && (
        <BulkEditDialog
          entries={dialog.entries}
          list={list}
          rows={rows}
          columns={columns}
          onOutdated={() => tick(new Set())}
          onClose={close}
        >
          {leftOut}
        </BulkEditDialog>
      )}
      {dialog?.action === "delete" && (
        <DeleteDialog
          title={`Delete ${formatEntries(dialog.entries.length)}?`}
          action={`Delete ${formatEntries(dialog.entries.length)}`}
          entries={dialog.entries}
          run={() => acts.perform(() => writer.delete(dialog.entries, list)).finally(() => tick(new Set()))}
          onClose={close}
        >
          {leftOut}
        </DeleteDialog>
      )}
    </>
  );
};
