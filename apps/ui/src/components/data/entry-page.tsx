import type { AttributeRulesJson, ConflictJson, EntryJson, Json } from "@concordat/http-api/json";
import { Copy, Pencil, Trash2 } from "lucide-preact";
import { useState } from "preact/hooks";
import { DaemonProblem } from "../../daemon/daemon-problem.js";
import type { ReadEntry } from "../../daemon/data-api.js";
import { draftOf } from "../../daemon/use-draft.js";
import { useEntry } from "../../daemon/use-entry.js";
import { type Targets, useTargets } from "../../daemon/use-related.js";
import { goTo } from "../../daemon/use-route.js";
import { commandOf } from "../../daemon/write-entries.js";
import { areaIn, mayCreate, mayWrite } from "../../model/data/areas.js";
import { columnsFor, kindIn, labelOf, nameFirst, rulesOf } from "../../model/data/columns.js";
import { addressOf } from "../../model/data/route.js";
import { ownValue } from "../../model/data/value.js";
import { changesBetween, changesText } from "../../model/data/value-changes.js";
import { Badge } from "../badge.js";
import { Button, LinkButton } from "../button.js";
import { DialogButton } from "../dialog-button.js";
import { EntryHistory } from "../history/entry-history.js";
import { PageHeader } from "../page-header.js";
import { AreaReach } from "./area-control.js";
import { useData, useSchemaFor } from "./data-context.js";
import { DecisionCard } from "./decision-card.js";
import { DeleteDialog } from "./delete-dialog.js";
import { type EntryDraft, EntryEditor } from "./entry-editor.js";
import { ReferrerList } from "./referrer-list.js";
import { useHeadingFocus } from "./use-heading-focus.js";
import { linkedUuids, WholeValue } from "./value-view.js";
import { WrittenBy } from "./written-by.js";

/** Renders one entry: its values, when they were written, its conflicts, and the entries that refer to it. */
export const EntryPage = ({ uuid }: { readonly uuid: string }) => {
  const { api, feed, isHistoryOn } = useData();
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
          <PageHeader
            title="Entry not found"
            parent={{ label: "All entries", href: addressOf({ view: "table" }) }}
            description={reading.message}
          />
          <OrphanedDraft key={uuid} uuid={uuid} />
          <h2 class="unseen">Conflicts</h2>
          <Conflicts conflicts={reading.conflicts} />
          {isHistoryOn && <EntryHistory uuid={uuid} />}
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
  const { api, canWrite, areas, isHistoryOn, schema: whole } = useData();
  const { entry, version } = read;
  const { uuid, attributes, hiddenValues = {}, unread = {} } = entry;
  const [isEditing, setEditing] = useState(() => draftOf(uuid) !== undefined);
  const kind = kindIn(attributes);
  const schema = useSchemaFor(kind);
  useHeadingFocus(`${isEditing} ${conflicts.length}`);
  const label = labelOf(entry, schema);
  const names = nameFirst(columnsFor(whole, kind, [{ attributes: { ...hiddenValues, ...attributes } }]))
    .map(({ name }) => name)
    .filter((name) => !Object.hasOwn(unread, name));
  const values = [...Object.values(attributes), ...Object.values(hiddenValues)];
  const targets = useTargets(api, values.flatMap(linkedUuids), version);
  const ofAttribute = (name: string) => conflicts.filter(({ attribute }) => attribute === name);
  return (
    <article class="entry-page" aria-labelledby="entry-title">
      <PageHeader
        id="entry-title"
        title={label}
        tab={kind === undefined ? label : `${label} · ${kind}`}
        parent={{ label: kind ?? "All entries", href: addressOf({ view: "table", kind }) }}
        description={<code>{uuid}</code>}
      >
        {canWrite && !isEditing && <EntryActions read={read} onEdit={() => setEditing(true)} />}
      </PageHeader>
      {areas && !isEditing && <AreaReach areas={areas} area={areaIn(areas, attributes)} />}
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
      {isHistoryOn && <EntryHistory uuid={uuid} />}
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
        <bdi>{rules?.name ?? name}</bdi>
        {rules?.name !== undefined && <span class="under">stored as {name}</span>}
        {rules?.merge !== undefined && rules.merge !== "register" && <span class="under">{rules.merge}</span>}
      </dt>
      <dd>
        {value !== undefined && view(value)}
        {(value ?? hidden) === undefined &&
          (rules?.default === undefined ? (
            <span class="hint">No value</span>
          ) : (
            <>
              {view(rules.default)} <Badge>default</Badge>
            </>
          ))}
        {hidden !== undefined && (
          <p class="hidden-value">
            <Badge>hidden</Badge> {view(hidden)}
          </p>
        )}
      </dd>
      <dd class="written-at">{change && <WrittenBy {...change} />}</dd>
      <dd class="attribute-conflicts">{children}</dd>
    </div>
  );
};

const Conflicts = ({ conflicts }: { readonly conflicts: readonly ConflictJson[] }) => (
  <>
    {conflicts.map((conflict) => {
      // If several conflicts have the same cause, only the first conflict includes the deleted entry that they all
      // refer to.
      const target = conflicts.find(({ cause }) => cause === conflict.cause)?.target;
      const whole = { ...conflict, ...(target && { target }) };
      return <DecisionCard key={conflict.id} decision={{ id: conflict.id, conflicts: [whole] }} />;
    })}
  </>
);

const EntryActions = ({ read: { entry }, onEdit }: { readonly read: ReadEntry; readonly onEdit: () => void }) => {
  const { areas } = useData();
  const { uuid, attributes } = entry;
  const kind = kindIn(attributes);
  const schema = useSchemaFor(kind);
  const isWritable = mayWrite(areas, attributes);
  return (
    <>
      {isWritable && (
        <Button icon={Pencil} onClick={onEdit}>
          Edit
        </Button>
      )}
      {mayCreate(areas, schema) && (
        <LinkButton icon={Copy} href={addressOf({ view: "new", from: uuid, kind })}>
          Duplicate
        </LinkButton>
      )}
      {isWritable && (
        <DialogButton label="Delete" icon={Trash2}>
          {(close) => <DeleteEntry entry={entry} onClose={close} />}
        </DialogButton>
      )}
    </>
  );
};

/**
 * Deletes the entry if it has not changed since the dialog opened. Otherwise, the dialog lists the changed attributes
 * and asks again.
 */
const DeleteEntry = ({ entry, onClose }: { readonly entry: EntryJson; readonly onClose: () => void }) => {
  const { api, writer, acts, command, schema } = useData();
  const [seen, setSeen] = useState(entry);
  const { uuid, attributes } = seen;
  const remove = async (): Promise<void> => {
    try {
      await acts.perform(() => writer.delete([seen]));
    } catch (error) {
      if (!(error instanceof DaemonProblem && error.status === 412)) throw error;
      const { entry: latest } = await api.entry(uuid);
      setSeen(latest);
      const changed = changesText(changesBetween(attributes, latest.attributes));
      throw new Error(
        `Nothing was deleted, because someone else has just changed ${changed}. Confirm again to delete it.`,
      );
    }
    goTo({ view: "table", kind: kindIn(attributes) });
  };
  return (
    <DeleteDialog
      title={`Delete ${labelOf(seen, schema)}?`}
      command={commandOf({ act: "delete", uuid }, command)}
      action="Delete"
      entries={[seen]}
      run={remove}
      onClose={onClose}
    />
  );
};
