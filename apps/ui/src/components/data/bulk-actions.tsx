import type { EntryJson } from "@concordat/http-api/json";
import { Download, Pencil, Trash2, X } from "lucide-preact";
import { useId, useState } from "preact/hooks";
import { fileAddress, type ListQuery } from "../../daemon/data-api.js";
import type { Selection } from "../../daemon/use-selection.js";
import { areaChoices, mayWrite } from "../../model/data/areas.js";
import { type Column, exampleIn, KIND } from "../../model/data/columns.js";
import { withValue } from "../../model/data/entry-change.js";
import { type Field, fieldOf, readForm } from "../../model/data/field.js";
import { isEqual, ownValue } from "../../model/data/value.js";
import { formatCount, formatEntries } from "../../model/quantity.js";
import { ActionButton } from "../action-button.js";
import { Button, LinkButton } from "../button.js";
import { Callout } from "../callout.js";
import { SelectField } from "../form-field.js";
import { AreaReach } from "./area-control.js";
import { lockOf, useData } from "./data-context.js";
import { DeleteQuestion } from "./delete-question.js";
import { FieldControl } from "./field-control.js";

export interface BulkActionsProps {
  readonly selection: Selection;
  /** The rows of the page, which provide sample values for choosing an input type. */
  readonly rows: readonly EntryJson[];
  readonly columns: readonly Column[];
  /** The query for all matches of the list, including its kind. */
  readonly found: Pick<ListQuery, "search" | "filter">;
  /** The label of the button that selects all matches, or `undefined` if they are all on this page. */
  readonly more: string | undefined;
}

/** Renders the actions for the selected entries. Each action can be undone in one step. */
export const BulkActions = ({ selection, rows, columns, found, more }: BulkActionsProps) => {
  const { writer, acts, canWrite, areas } = useData();
  const { entries, scope, problem, tick, selectMatches } = selection;
  const count = formatCount(entries.length);
  const isEmpty = entries.length === 0 && scope === "page";
  const writable = canWrite && scope !== "finding" ? entries.filter((one) => mayWrite(areas, one.attributes)) : [];
  const leftOut = writable.length < entries.length && (
    <Callout tone="warning">
      This site can only read {formatCount(entries.length - writable.length)} of the {count} selected entries. Those are
      left as they are.
    </Callout>
  );
  const remove = async (): Promise<void> => {
    await acts.perform(() => writer.delete(writable));
    tick(new Set());
  };
  const words = { page: `${count} selected`, finding: `Selecting… ${count}`, matches: `All ${count} matches selected` };
  return (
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
              <BulkEdit entries={writable} rows={rows} columns={columns}>
                {leftOut}
              </BulkEdit>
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
              <ActionButton
                label="Delete"
                icon={Trash2}
                isSmall
                isDangerous
                title={`Delete ${formatEntries(writable.length)}?`}
                action={`Delete ${formatEntries(writable.length)}`}
                run={remove}
              >
                <DeleteQuestion uuids={writable.map(({ uuid }) => uuid)} />
                {leftOut}
              </ActionButton>
            )}
            <Button variant="quiet" icon={X} aria-label="Clear the selection" onClick={() => tick(new Set())} />
          </span>
        </>
      )}
    </div>
  );
};

interface BulkEditProps extends Pick<BulkActionsProps, "rows" | "columns"> {
  readonly entries: readonly EntryJson[];
  readonly children: preact.ComponentChildren;
}

const BulkEdit = ({ entries, rows, columns, children }: BulkEditProps) => {
  const data = useData();
  const { api, writer, acts, areas } = data;
  const [field, setField] = useState<Field | undefined>();
  const id = useId();
  const rulesOf = (name: string) => columns.find((column) => column.name === name)?.rules;
  const names = columns.map(({ name }) => name).filter((name) => name !== KIND);
  const editable = names.filter((name) => entries[0] === undefined || lockOf(data, entries[0], name) === undefined);
  const change = async ({ name, text, ...others }: Field): Promise<void> => {
    const read = readForm(text === "" ? [] : [{ name, text, ...others }]);
    if (read.kind === "wrong") throw new Error([...read.problems.values()].join(" "));
    const value = ownValue(read.attributes, name);
    // The user has seen the rows of the page, so a newer value there stops the edit. The others are read again.
    const seen = new Map(rows.map((row) => [row.uuid, row]));
    const unseen = await api.entries(entries.flatMap(({ uuid }) => (seen.has(uuid) ? [] : uuid)));
    const changes = [...entries.flatMap(({ uuid }) => seen.get(uuid) ?? []), ...unseen.entries]
      .filter(({ attributes, hidden }) => hidden?.includes(name) || !isEqual(ownValue(attributes, name), value))
      .map((entry) => [entry, withValue(entry.attributes, name, value)] as const);
    if (changes.length > 0) await acts.perform(() => writer.changeAll(changes));
  };
  const all = formatEntries(entries.length);
  const actionOf = ({ name, text }: Field): string | undefined => {
    if (text !== "") return `Replace ${name} in ${all}`;
    const isNeeded = rulesOf(name)?.required || (name === areas?.attribute && !areaChoices(areas, false).allowsNone);
    return isNeeded ? undefined : `Remove ${name} from ${all}`;
  };
  return (
    <ActionButton
      label="Edit"
      icon={Pencil}
      isSmall
      isForm
      title={`Edit ${all}`}
      action={field && actionOf(field)}
      isDangerous={field?.text === ""}
      run={async () => field && change(field)}
      onOpen={() => setField(undefined)}
    >
      <SelectField
        label="Attribute"
        value={field?.name ?? ""}
        choices={[{ value: "", label: "Choose…" }, ...editable.map((name) => ({ value: name, label: name }))]}
        onValue={(name) =>
          setField(name === "" ? undefined : fieldOf(name, undefined, rulesOf(name), exampleIn(rows, name)))
        }
      />
      {field && (
        <div class="form-field">
          <label for={id}>New value</label>
          <FieldControl
            key={field.name}
            id={id}
            field={field}
            rules={rulesOf(field.name)}
            problem={undefined}
            onText={(text) => setField({ ...field, text })}
          />
          <p class="hint" id={`${id}-problem`}>
            {field.name === areas?.attribute ? (
              <AreaReach areas={areas} area={field.text || undefined} />
            ) : (
              !rulesOf(field.name)?.required && "Leave it empty to remove the attribute."
            )}
          </p>
        </div>
      )}
      {children}
    </ActionButton>
  );
};
