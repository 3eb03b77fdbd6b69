import type { JsonObject } from "@concordat/http-api/json";
import { useState } from "preact/hooks";
import { DaemonProblem, PossiblyWritten } from "../../daemon/daemon-problem.js";
import { draftOf, useDraft } from "../../daemon/use-draft.js";
import { type ChangedEntry, isReassigned } from "../../model/data/entry-change.js";
import type { Field } from "../../model/data/field.js";
import { formFields, rebasedForm } from "../../model/data/form-fields.js";
import { mergePatchBetween } from "../../model/data/merge-patch.js";
import { collectBasis } from "../../model/data/read-form.js";
import { changesBetween, changesText, type ValueChange } from "../../model/data/value-changes.js";
import { useData } from "./data-context.js";
import { EntryForm } from "./entry-form.js";

export interface EntryEditorProps {
  readonly entry: ChangedEntry;
  readonly onEnd: () => void;
}

export interface EntryDraft {
  /** The entry as it was read before the user started editing. */
  readonly base: ChangedEntry;
  readonly fields: readonly Field[];
  /** The attributes that someone else has changed since the entry was read. */
  readonly others: readonly ValueChange[];
  /** Whether `others` may come from the user's own earlier attempt, whose response was lost. */
  readonly isPossiblyOwn?: boolean;
}

/**
 * Renders the form for editing an entry. If someone else changes the entry in the meantime, the form shows their change
 * and keeps the user's input.
 */
export const EntryEditor = ({ entry, onEnd }: EntryEditorProps) => {
  const { api, writer, acts, areas, schema } = useData();
  // Show the area field even if the entry has no area, because setting an area is how the user sends an entry to a
  // site.
  const area = { attributes: areas ? { [areas.attribute]: "" } : {} };
  const [first] = useState<EntryDraft>(() => ({
    base: entry,
    fields: formFields(schema, entry.attributes, [area]),
    others: [],
  }));
  const [draft = first, setDraft] = useDraft<EntryDraft>(entry.uuid);
  const { base, fields, others } = draft;
  const { uuid, attributes: shown } = base;
  const end = (): void => {
    setDraft(undefined);
    onEnd();
  };
  const fieldsNow = (): readonly Field[] => draftOf<EntryDraft>(uuid)?.fields ?? fields;
  const save = async (values: JsonObject): Promise<void> => {
    if (Object.keys(mergePatchBetween(shown, values)).length === 0) return end();
    try {
      await acts.perform(() => writer.change(base, values, collectBasis(fields)));
      // Anything typed while the request was in flight becomes the next draft.
      if (fieldsNow() === fields) end();
      else setDraft({ base: { ...base, attributes: values }, fields: fieldsNow(), others: [] });
    } catch (error) {
      if (!(error instanceof DaemonProblem && error.status === 412)) throw error;
      const { entry: latest } = await api.entry(uuid);
      const form = rebasedForm(schema, { base: shown, fields: fieldsNow() }, latest.attributes, (name) =>
        isReassigned(base, latest, name),
      );
      const isPossiblyOwn = error instanceof PossiblyWritten;
      setDraft({
        // If a counter may already include the user's edit, the next attempt must not add that difference again.
        base: isPossiblyOwn ? latest : { ...latest, attributes: form.base },
        isPossiblyOwn,
        fields: form.fields,
        others: changesBetween(shown, latest.attributes),
      });
    }
  };
  return (
    <EntryForm
      fields={fields}
      onFields={(typed) => setDraft({ ...draft, fields: typed })}
      shown={shown}
      isNew={false}
      findCommand={(attributes) => writer.findCommand({ uuid, before: base, after: { attributes } })}
      save={save}
      onCancel={end}
    >
      {others.length > 0 && (
        <p role="alert" class="problem">
          {draft.isPossiblyOwn
            ? "Nothing was saved this time, because your earlier attempt or someone else has"
            : "Nothing was saved, because someone else has just"}{" "}
          changed {changesText(others)}. The fields that you did not edit now show the new values. Save again to
          overwrite the remaining fields with your changes.
        </p>
      )}
    </EntryForm>
  );
};
