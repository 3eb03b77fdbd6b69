import type { EntryJson } from "@concordat/http-api/json";
import type { ComponentChildren } from "preact";
import { useId, useState } from "preact/hooks";
import type { SelectedFrom } from "../../daemon/conditional-write.js";
import { isOutdated } from "../../daemon/daemon-problem.js";
import { areaChoices } from "../../model/data/areas.js";
import { type Column, exampleIn, KIND } from "../../model/data/columns.js";
import { withValue } from "../../model/data/entry-change.js";
import { type Field, fieldOf } from "../../model/data/field.js";
import { listFieldHints } from "../../model/data/field-hints.js";
import { readForm } from "../../model/data/read-form.js";
import { isEqual, ownValue } from "../../model/data/value.js";
import { formatEntries } from "../../model/quantity.js";
import { ActionDialog, type ActionOutcome } from "../action-dialog.js";
import { SelectField } from "../form-field.js";
import { AreaReach } from "./area-control.js";
import { lockOf, useData } from "./data-context.js";
import { FieldControl } from "./field-control.js";

export interface BulkEditDialogProps {
  /** The entries as they were when the user selected them. */
  readonly entries: readonly EntryJson[];
  readonly list: SelectedFrom;
  /** The rows on the current page, which provide sample values for choosing an input type. */
  readonly rows: readonly EntryJson[];
  readonly columns: readonly Column[];
  /** Called if someone else has changed some of the entries. The user then has to select the entries again. */
  readonly onOutdated: () => void;
  readonly onClose: () => void;
  readonly children: ComponentChildren;
}

/** Renders the dialog that sets or removes one attribute in all selected entries. */
export const BulkEditDialog = (props: BulkEditDialogProps) => {
  const { entries, list, rows, columns, onOutdated, onClose, children } = props;
  const data = useData();
  const { writer, acts, areas } = data;
  const [field, setField] = useState<Field | undefined>();
  const id = useId();
  const rulesOf = (name: string) => columns.find((column) => column.name === name)?.rules;
  const labelOf = (name: string): string => rulesOf(name)?.name ?? name;
  const names = columns.map(({ name }) => name).filter((name) => name !== KIND);
  const editable = names.filter((name) => entries[0] === undefined || lockOf(data, entries[0], name) === undefined);
  const change = async (typed: Field): Promise<ActionOutcome> => {
    const { name } = typed;
    const read = readForm([typed]);
    if (read.kind === "wrong") throw new Error([...read.problems.values()].join(" "));
    const value = ownValue(read.attributes, name);
    const changes = entries
      .filter(({ attributes, hidden }) => hidden?.includes(name) || !isEqual(ownValue(attributes, name), value))
      .map((entry) => [entry, withValue(entry.attributes, name, value)] as const);
    if (changes.length === 0) return "close";
    await acts.perform(async () => {
      const done = await writer.changeAll(changes, list).catch((error: unknown) => {
        if (isOutdated(error)) onOutdated();
        throw error;
      });
      if (done.changes.length < changes.length) onOutdated();
      return done;
    });
    return "close";
  };
  const all = formatEntries(entries.length);
  const actionOf = ({ name, text, problem }: Field): string | undefined => {
    if (text !== "" || problem !== undefined) return `Replace ${labelOf(name)} in ${all}`;
    const isNeeded = rulesOf(name)?.required || (name === areas?.attribute && !areaChoices(areas, false).allowsNone);
    return isNeeded ? undefined : `Remove ${labelOf(name)} from ${all}`;
  };
  return (
    <ActionDialog
      isForm
      title={`Edit ${all}`}
      action={field && actionOf(field)}
      isDangerous={field?.text === ""}
      run={async () => (field ? change(field) : "stay")}
      onClose={onClose}
    >
      <SelectField
        label="Attribute"
        value={field?.name ?? ""}
        choices={[{ value: "", label: "Choose…" }, ...editable.map((name) => ({ value: name, label: labelOf(name) }))]}
        onValue={(name) =>
          setField(name === "" ? undefined : fieldOf(name, undefined, rulesOf(name), exampleIn(rows, name)))
        }
      />
      {field && (
        // biome-ignore lint/a11y/noStaticElementInteractions: the key belongs to the input inside
        <div class="form-field" onKeyDown={field.type === "text" ? submitOnEnter : undefined}>
          <label for={id}>New value</label>
          <FieldControl
            key={field.name}
            id={id}
            field={field}
            rules={rulesOf(field.name)}
            problem={undefined}
            onText={(text, problem) => setField({ ...field, text, problem })}
          />
          <p class="hint" id={`${id}-problem`}>
            {listFieldHints(field, rulesOf(field.name)).join(" ")}{" "}
            {field.name === areas?.attribute ? (
              <AreaReach areas={areas} area={field.text || undefined} />
            ) : (
              !rulesOf(field.name)?.required && "Leave it empty to remove the attribute."
            )}
          </p>
        </div>
      )}
      {children}
    </ActionDialog>
  );
};

/**
 * As in a table cell, Enter submits the text instead of adding an invisible line break. Shift+Enter inserts a line
 * break.
 */
const submitOnEnter = (event: KeyboardEvent): void => {
  const { target, key, shiftKey, isComposing } = event;
  if (key !== "Enter" || shiftKey || isComposing || !(target instanceof HTMLTextAreaElement)) return;
  event.preventDefault();
  target.form?.requestSubmit();
};
