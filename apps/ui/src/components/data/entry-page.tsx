import type { AttributeRulesJson, ConflictJson, EntryJson, Json } from "@concordat/http-api/json";
import { useState } from "preact/hooks";
import type { ReadEntry } from "../../daemon/data-api.js";
import { draftOf } from "../../daemon/use-draft.js";
import { useEntry } from "../../daemon/use-entry.js";
import { type Targets, useTargets } from "../../daemon/use-related.js";
import { goTo } from "../../daemon/use-route.js";
import { commandOf } from "../../daemon/write-entries.js";
import { columnsOf, KIND, labelOf, rulesOf } from "../../model/data/columns.js";
import { addressOf } from "../../model/data/route.js";
import { ownValue } from "../../model/data/value.js";
import { ActionButton } from "../action-button.js";
import { useData, useSchemaFor } from "./data-context.js";
import { DecisionCard } from "./decision-card.js";
import { DeleteQuestion } from "./delete-question.js";
import { type EntryDraft, EntryEditor } from "./entry-editor.js";
import { PageTitle } from "./page-title.js";
import { ReferrerList } from "./referrer-list.js";
import { linkedUuids, WholeValue } from "./value-view.js";
import { WrittenBy } from "./written-by.js";

/** Renders one entry: its values, when they were written, its conflicts, and the entries that refer to it. */
export const EntryPage = ({ uuid }: { readonly uuid: string }) => {
  const { api, feed } = useData();
  const reading = useEntry(api, feed, uuid);
  switch (reading.kind) {
    case "reading":
      return <p class="hint">Loading…</p>;
    case "failed":
      return (
        <p role="alert" class="problem">
          {reading.message}
        </p>
      );
    case "missing":
      return (
        <section class="entry-page">
          <PageTitle id="entry-title" tab="Entry not found">
            Entry not found
          </PageTitle>
          <p>{reading.message}</p>
          <OrphanedDraft key={uuid} uuid={uuid} />
          <h2 class="unseen">Conflicts</h2>
          <Conflicts conflicts={reading.conflicts} />
        </section>
      );
    case "found":
      return <FoundEntry key={uuid} read={reading.read} conflicts={reading.conflicts} />;
  }
};

/** Keeps the editor open with the user's unsaved input after someone else has deleted the entry. */
const OrphanedDraft = ({ uuid }: { readonly uuid: string }) => {
  const [draft, setDraft] = useState(() => draftOf<EntryDraft>(uuid));
  return draft ? <EntryEditor entry={draft.base} onEnd={() => setDraft(undefined)} /> : null;
};

interface FoundEntryProps {
  readonly read: ReadEntry;
  readonly conflicts: readonly ConflictJson[];
}

const FoundEntry = ({ read, conflicts }: FoundEntryProps) => {
  const { api, canWrite } = useData();
  const { entry, version } = read;
  const { uuid, attributes, hiddenValues = {}, unread = {} } = entry;
  const [isEditing, setEditing] = useState(() => draftOf(uuid) !== undefined);
  const kind = ownValue(attributes, KIND);
  const schema = useSchemaFor(typeof kind === "string" ? kind : undefined);
  const label = labelOf(entry, schema);
  const names = columnsOf(schema, [{ attributes: { ...hiddenValues, ...attributes } }]).map(({ name }) => name);
  const values = [...Object.values(attributes), ...Object.values(hiddenValues)];
  const targets = useTargets(api, values.flatMap(linkedUuids), version);
  const ofAttribute = (name: string) => conflicts.filter(({ attribute }) => attribute === name);
  return (
    <article class="entry-page" aria-labelledby="entry-title">
      <div class="heading">
        <PageTitle
          id="entry-title"
          tab={typeof kind === "string" ? `${label} · ${kind}` : label}
          part={`${isEditing} ${conflicts.length}`}
        >
          {label}
        </PageTitle>
        <p>
          {typeof kind === "string" && (
            <a href={addressOf({ view: "table", kind })}>
              <bdi>{kind}</bdi>
            </a>
          )}{" "}
          <code>{uuid}</code>
        </p>
        {canWrite && !isEditing && <EntryActions read={read} onEdit={() => setEditing(true)} />}
      </div>
      <h2 class="unseen">Attributes</h2>
      {isEditing ? (
        <EntryEditor entry={entry} onEnd={() => setEditing(false)} />
      ) : (
        <dl class="attributes">
          {names.map((name) => (
            <Attribute key={name} name={name} rules={rulesOf(schema, name)} entry={entry} targets={targets}>
              <Conflicts conflicts={ofAttribute(name)} />
            </Attribute>
          ))}
          {Object.entries(unread).map(([name, { merge, versions }]) => (
            <div key={name}>
              <dt>
                <bdi>{name}</bdi>
              </dt>
              <dd>
                <pre>{JSON.stringify(versions, undefined, 2)}</pre>
                <p class="under">Only applications that define the merge type {merge} can merge or edit this value.</p>
              </dd>
            </div>
          ))}
        </dl>
      )}
      <Conflicts
        conflicts={conflicts.filter(({ attribute }) => attribute === undefined || !names.includes(attribute))}
      />
      <ReferrerList uuid={uuid} />
    </article>
  );
};

interface AttributeProps {
  readonly name: string;
  readonly rules: AttributeRulesJson | undefined;
  readonly entry: EntryJson;
  readonly targets: Targets;
  readonly children: preact.ComponentChildren;
}

const Attribute = ({
  name,
  rules,
  entry: { attributes, hiddenValues = {}, written = {} },
  targets,
  children,
}: AttributeProps) => {
  const value = ownValue(attributes, name);
  const hidden = ownValue(hiddenValues, name);
  const change = Object.hasOwn(written, name) ? written[name] : undefined;
  const view = (json: Json) => <WholeValue value={json} rules={rules} targets={targets} />;
  return (
    <div>
      <dt>
        <bdi>{name}</bdi>
        {rules?.merge !== undefined && rules.merge !== "register" && <span class="under">{rules.merge}</span>}
      </dt>
      <dd>
        {value !== undefined && view(value)}
        {hidden !== undefined && (
          <p class="hidden-value">
            <span class="kind">hidden</span> {view(hidden)}
          </p>
        )}
      </dd>
      <dd class="history">{change && <WrittenBy {...change} />}</dd>
      <dd class="conflicts">{children}</dd>
    </div>
  );
};

const Conflicts = ({ conflicts }: { readonly conflicts: readonly ConflictJson[] }) => (
  <>
    {conflicts.map((conflict) => {
      // Among conflicts with the same cause, only the first includes the deleted target.
      const target = conflicts.find(({ cause }) => cause === conflict.cause)?.target;
      const whole = { ...conflict, ...(target && { target }) };
      return <DecisionCard key={conflict.id} decision={{ id: conflict.id, conflicts: [whole] }} />;
    })}
  </>
);

const EntryActions = ({ read, onEdit }: { readonly read: ReadEntry; readonly onEdit: () => void }) => {
  const { writer, acts, command, schema } = useData();
  const { uuid, attributes } = read.entry;
  const kind = ownValue(attributes, KIND);
  const remove = async (): Promise<readonly string[]> => {
    await acts.perform(() => writer.delete([read.entry]));
    goTo({ view: "table", kind: typeof kind === "string" ? kind : undefined });
    return [];
  };
  return (
    <span class="entry-actions">
      <button type="button" onClick={onEdit}>
        Edit
      </button>
      <a
        class="button"
        href={addressOf({ view: "new", from: uuid, kind: typeof kind === "string" ? kind : undefined })}
      >
        Duplicate
      </a>
      <ActionButton
        label="Delete"
        title={`Delete ${labelOf(read.entry, schema)}?`}
        command={commandOf({ act: "delete", uuid }, command)}
        action="Delete"
        run={remove}
        onDone={() => undefined}
      >
        <DeleteQuestion uuids={[uuid]} />
      </ActionButton>
    </span>
  );
};
