import type { EntryJson } from "@concordat/http-api/json";
import { useId, useState } from "preact/hooks";
import { fileAddress } from "../../daemon/data-api.js";
import { type Column, exampleIn, KIND } from "../../model/data/columns.js";
import { withValue } from "../../model/data/entry-change.js";
import { type Field, fieldOf, readForm } from "../../model/data/field.js";
import { ownValue } from "../../model/data/value.js";
import { formatCount, formatEntries } from "../../model/quantity.js";
import { ActionButton } from "../action-button.js";
import { useData } from "./data-context.js";
import { DeleteQuestion } from "./delete-question.js";
import { FieldControl } from "./field-control.js";

export interface TickedActionsProps {
  readonly entries: readonly EntryJson[];
  /** All rows of the list, which provide sample values for choosing an input type. */
  readonly rows: readonly EntryJson[];
  readonly columns: readonly Column[];
  readonly onDone: () => void;
}

/** Renders the bulk actions for the selected rows. Each write is one transaction and can be undone in one step. */
export const TickedActions = ({ entries, rows, columns, onDone }: TickedActionsProps) => {
  const { writer, acts, canWrite } = useData();
  const [field, setField] = useState<Field | undefined>();
  const id = useId();
  const isNone = entries.length === 0;
  const choose = (name: string): void => {
    const rules = columns.find((column) => column.name === name)?.rules;
    setField(fieldOf(name, undefined, rules, exampleIn(rows, name)));
  };
  const change = async (): Promise<readonly string[]> => {
    if (field === undefined) throw new Error("Choose an attribute.");
    const read = readForm(field.text === "" ? [] : [field]);
    if (read.kind === "wrong") throw new Error([...read.problems.values()].join(" "));
    const value = ownValue(read.attributes, field.name);
    const changes = entries.map((entry) => [entry, withValue(entry.attributes, field.name, value)] as const);
    await acts.perform(() => writer.changeAll(changes));
    return [];
  };
  const remove = async (): Promise<readonly string[]> => {
    await acts.perform(() => writer.delete(entries));
    onDone();
    return [];
  };
  return (
    <div class="ticked">
      <span role="status">{formatCount(entries.length)} selected</span>
      {canWrite && (
        <ActionButton
          label="Edit"
          isDisabled={isNone}
          title={`Edit ${formatEntries(entries.length)}`}
          action="Apply to all"
          run={change}
          onOpen={() => setField(undefined)}
          onDone={() => undefined}
        >
          <label for={`${id}-name`}>
            Attribute{" "}
            <select id={`${id}-name`} value={field?.name} onChange={({ currentTarget }) => choose(currentTarget.value)}>
              <option value="">Choose…</option>
              {columns
                .filter(({ name }) => name !== KIND)
                .map(({ name }) => (
                  <option key={name} value={name}>
                    {name}
                  </option>
                ))}
            </select>
          </label>
          {field && (
            <>
              <label for={`${id}-value`}>New value (leave empty to remove the attribute)</label>
              <FieldControl
                key={field.name}
                id={`${id}-value`}
                field={field}
                rules={columns.find(({ name }) => name === field.name)?.rules}
                problem={undefined}
                onText={(text) => setField({ ...field, text })}
              />
            </>
          )}
        </ActionButton>
      )}
      {isNone ? (
        <button type="button" disabled>
          Export
        </button>
      ) : (
        <a class="button" href={fileAddress("csv", { uuids: entries.map(({ uuid }) => uuid) })} download="entries.csv">
          Export
        </a>
      )}
      {canWrite && (
        <ActionButton
          label="Delete"
          isDisabled={isNone}
          title={`Delete ${formatEntries(entries.length)}?`}
          action="Delete"
          run={remove}
          onDone={() => undefined}
        >
          <DeleteQuestion uuids={entries.map(({ uuid }) => uuid)} />
        </ActionButton>
      )}
    </div>
  );
};
