import type { Json, JsonObject } from "@concordat/http-api/json";
import { useState } from "preact/hooks";
import { DaemonProblem } from "../../daemon/daemon-problem.js";
import { draftOf, useDraft } from "../../daemon/use-draft.js";
import { columnsOf, kindIn, nameFirst, rulesOf, shortened } from "../../model/data/columns.js";
import { type ChangedEntry, withValue } from "../../model/data/entry-change.js";
import { type Field, fieldOf } from "../../model/data/field.js";
import { mergePatchBetween } from "../../model/data/merge-patch.js";
import { isEqual, ownValue, shownValue } from "../../model/data/value.js";
import { useData, useSchemaFor } from "./data-context.js";
import { EntryForm } from "./entry-form.js";

export interface EntryEditorProps {
  readonly entry: ChangedEntry;
  readonly onEnd: () => void;
}

export interface EntryDraft {
  /** The entry as it was read before the user started editing. */
  readonly base: ChangedEntry;
  readonly fields: readonly Field[];
  /** Descriptions of the attributes that someone else has changed since the entry was read. */
  readonly others: readonly string[];
}

/**
 * Renders the form for editing an entry. If someone else changes the entry in the meantime, the form shows their change
 * and keeps the user's input.
 */
export const EntryEditor = ({ entry, onEnd }: EntryEditorProps) => {
  const { api, writer, acts, areas } = useData();
  const schema = useSchemaFor(kindIn(entry.attributes));
  // An entry without an area gets the field too, because it is the way to bring the entry to a site.
  const area = { attributes: areas ? { [areas.attribute]: "" } : {} };
  const fieldsOf = ({ attributes }: ChangedEntry): readonly Field[] =>
    nameFirst(columnsOf(schema, [{ attributes }, area])).map(({ name, rules }) =>
      fieldOf(name, attributes[name], rules),
    );
  const [first] = useState<EntryDraft>(() => ({ base: entry, fields: fieldsOf(entry), others: [] }));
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
      await acts.perform(() => writer.change(base, values));
      // Anything typed while the request was in flight becomes the next draft.
      if (fieldsNow() === fields) end();
      else setDraft({ base: { ...base, attributes: values }, fields: fieldsNow(), others: [] });
    } catch (error) {
      if (!(error instanceof DaemonProblem && error.status === 412)) throw error;
      const { entry: latest } = await api.entry(uuid);
      const old = fieldsOf(base);
      const now = fieldsOf(latest);
      const names = [...new Set([...old, ...now].map(({ name }) => name))];
      const typed = fieldsNow().filter(({ name, text }) => text !== old.find((field) => field.name === name)?.text);
      // Sets and other merged types combine concurrent edits, so keep the user's edit relative to the original value.
      const kept = typed.filter(({ name }) => (rulesOf(schema, name)?.merge ?? "register") !== "register");
      const attributes = kept.reduce(
        (all, { name }) => withValue(all, name, ownValue(base.attributes, name)),
        latest.attributes,
      );
      setDraft({
        base: { ...latest, attributes },
        fields: rebased(fieldsNow(), old, now),
        others: names
          .filter((name) => !isEqual(base.attributes[name], latest.attributes[name]))
          .map((name) => writtenText(name, latest.attributes[name])),
      });
    }
  };
  return (
    <EntryForm
      fields={fields}
      onFields={(typed) => setDraft({ ...draft, fields: typed })}
      shown={shown}
      isNew={false}
      actOf={(values) => {
        const attributes = mergePatchBetween(shown, values);
        return Object.keys(attributes).length === 0 ? undefined : { act: "patch", uuid, attributes, values };
      }}
      save={save}
      onCancel={end}
    >
      {others.length > 0 && (
        <p role="alert" class="problem">
          Nothing was saved, because someone else has just changed {others.join(", ")}. The fields that you did not edit
          now show the new values. Save again to overwrite the others with your changes.
        </p>
      )}
    </EntryForm>
  );
};

const WRITTEN_CHARACTERS = 200;

const writtenText = (name: string, value: Json | undefined): string =>
  value === undefined ? `${name} (removed)` : `${name} (${shortened(shownValue(value).text, WRITTEN_CHARACTERS)})`;

/** Keeps the fields that the user has edited, and updates all other fields to their current values. */
const rebased = (typed: readonly Field[], old: readonly Field[], now: readonly Field[]): readonly Field[] => {
  const textIn = (fields: readonly Field[], name: string) => fields.find((field) => field.name === name)?.text;
  const isTyped = ({ name, text }: Field): boolean => text !== textIn(old, name);
  const kept = typed.filter((field) => isTyped(field) || now.some(({ name }) => name === field.name));
  const added = now.filter(({ name }) => textIn(typed, name) === undefined && textIn(old, name) === undefined);
  return [
    ...kept.map((field) => (isTyped(field) ? field : (now.find(({ name }) => name === field.name) ?? field))),
    ...added,
  ];
};
