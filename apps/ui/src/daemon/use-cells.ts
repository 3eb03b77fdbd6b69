import type { AttributeRulesJson, EntryJson } from "@concordat/http-api/json";
import { useRef, useState } from "preact/hooks";
import { exampleIn } from "../model/data/columns.js";
import { withValue } from "../model/data/entry-change.js";
import { type Field, fieldOf } from "../model/data/field.js";
import { rebasedField } from "../model/data/form-fields.js";
import { collectBasis, readForm } from "../model/data/read-form.js";
import { theirChangeText, theirMapChangeText } from "../model/data/their-change.js";
import { isEqual, ownValue } from "../model/data/value.js";
import { DaemonProblem, failureText, PossiblyWritten } from "./daemon-problem.js";
import type { DataApi } from "./data-api.js";
import type { Acts } from "./use-acts.js";
import { draftOf, useDraft } from "./use-draft.js";
import type { EntryWriter } from "./write-entries.js";

/** The unsaved state of a cell that is being edited. */
export interface CellDraft {
  /** The entry as it was when the cell was opened. */
  readonly base: EntryJson;
  readonly field: Field;
  readonly isTyped?: boolean;
  /** The new version of the entry, while the save request is in flight. */
  readonly saving?: EntryJson;
  /** The reason why the value could not be saved. */
  readonly problem?: string | undefined;
  /** Whether saving would overwrite someone else's change. The user must press Enter to confirm that. */
  readonly overwrites?: boolean;
}

export interface Cells {
  readonly draftOf: (entry: EntryJson, name: string) => CellDraft | undefined;
  /** The key of the cell that is open for editing, as returned by `keyOf`. */
  readonly open: string | undefined;
  readonly begin: (entry: EntryJson, name: string, rules: AttributeRulesJson | undefined) => void;
  readonly type: (entry: EntryJson, name: string, text: string, problem?: string) => void;
  /**
   * Closes the cell and saves its input. Rejected input is kept as a draft.
   *
   * @param isConfirmed whether the user has pressed Enter
   */
  readonly leave: (entry: EntryJson, name: string, isConfirmed?: boolean) => void;
  /**
   * Returns the key of the most recently rejected cell, so that the cell can be focused. Each rejection is returned
   * only once. Returns `undefined` while the user is typing in another cell, so that focus stays in that cell.
   */
  readonly takeRejected: () => string | undefined;
  readonly cancel: (entry: EntryJson, name: string) => void;
}

export const keyOf = ({ uuid }: Pick<EntryJson, "uuid">, name: string): string => `${uuid} ${name}`;

type Drafts = ReadonlyMap<string, CellDraft>;

const formOf = (list: string): string => `cells of ${list}`;

/** Returns the entries that have unsaved input but are no longer in `rows`, as they were when editing began. */
export const rowsWithDrafts = (list: string, rows: readonly EntryJson[]): readonly EntryJson[] => {
  const typed = [...(draftOf<Drafts>(formOf(list))?.values() ?? [])].filter(({ saving }) => saving === undefined);
  const entries = new Map(typed.map(({ base }) => [base.uuid, base]));
  for (const { uuid } of rows) entries.delete(uuid);
  return [...entries.values()];
};

/**
 * Manages the cells being edited in a list. Input is kept until it is saved or cancelled.
 *
 * @param areaAttribute the attribute in which an empty string means that the entry has no area
 */
export const useCells = (
  list: string,
  rows: readonly EntryJson[],
  api: DataApi,
  writer: EntryWriter,
  acts: Acts,
  areaAttribute: string | undefined,
): Cells => {
  const form = formOf(list);
  const [, setDrafts] = useDraft<Drafts>(form);
  const [opened, setOpened] = useState<{ readonly key: string; readonly draft: CellDraft } | undefined>();
  const at = (key: string): CellDraft | undefined => draftOf<Drafts>(form)?.get(key);
  const set = (key: string, draft: CellDraft | undefined): void => {
    const all = new Map(draftOf<Drafts>(form));
    if (draft === undefined) all.delete(key);
    else all.set(key, draft);
    setDrafts(all.size === 0 ? undefined : all);
  };
  const rejected = useRef<string[]>([]);
  const reject = (key: string, draft: CellDraft): void => {
    rejected.current = [...rejected.current.filter((other) => other !== key), key];
    set(key, draft);
  };
  const close = (key: string): void => setOpened((now) => (now?.key === key ? undefined : now));
  const save = async (key: string, name: string, draft: CellDraft): Promise<void> => {
    const { base, field } = draft;
    const read = readForm([field], { areaAttribute });
    if (read.kind === "wrong") return reject(key, { ...draft, problem: read.problems.get(name) });
    const attributes = withValue(base.attributes, name, ownValue(read.attributes, name));
    if (isEqual(attributes, base.attributes) && !base.hidden?.includes(name)) return set(key, undefined);
    const sent = { ...draft, saving: { ...base, attributes }, problem: undefined };
    set(key, sent);
    try {
      await acts.perform(() => writer.change(base, attributes, collectBasis([field])));
      if (at(key) === sent) set(key, undefined);
    } catch (error) {
      const isWritten = error instanceof DaemonProblem && error.status === 412;
      const latest = isWritten ? await api.entry(base.uuid).catch(() => undefined) : undefined;
      const theirs = latest && ownValue(latest.entry.attributes, name);
      const shown =
        field.type === "map"
          ? theirMapChangeText(ownValue(base.attributes, name), ownValue(attributes, name), theirs)
          : theirChangeText(theirs);
      const author =
        error instanceof PossiblyWritten ? "Your earlier attempt or someone else has" : "Someone else has just";
      const problem = latest
        ? `${author} ${shown}. Press Enter to overwrite their change, or Escape to keep it.`
        : failureText("Not saved:", error);
      const typed = at(key)?.field ?? field;
      const kept = latest ? rebasedField(typed, ownValue(base.attributes, name), theirs) : typed;
      reject(key, {
        base: latest?.entry ?? base,
        field: kept,
        isTyped: true,
        problem,
        overwrites: latest !== undefined,
      });
    }
  };
  /** Returns the draft to display. A cell can be reopened while its previous value is still being saved. */
  const draftAt = (key: string): CellDraft | undefined => {
    const draft = at(key);
    return opened?.key === key && (draft === undefined || draft.saving) ? opened.draft : draft;
  };
  return {
    draftOf: (entry, name) => draftAt(keyOf(entry, name)),
    open: opened?.key,
    begin: (entry, name, rules) => {
      const key = keyOf(entry, name);
      const base = at(key)?.saving ?? entry;
      const field = fieldOf(name, ownValue(base.attributes, name), rules, exampleIn(rows, name));
      setOpened({ key, draft: { base, field } });
    },
    type: (entry, name, text, problem) => {
      const key = keyOf(entry, name);
      const draft = draftAt(key);
      if (draft)
        set(key, {
          ...draft,
          isTyped: true,
          problem: undefined,
          overwrites: false,
          field: { ...draft.field, text, problem },
        });
    },
    leave: (entry, name, isConfirmed = false) => {
      const key = keyOf(entry, name);
      close(key);
      const draft = at(key);
      if (draft?.overwrites && !isConfirmed) reject(key, { ...draft });
      else if (draft && !draft.saving) void save(key, name, { ...draft, overwrites: false });
    },
    takeRejected: () => {
      rejected.current = rejected.current.filter((key) => at(key)?.problem !== undefined);
      return opened && draftAt(opened.key)?.isTyped ? undefined : rejected.current.pop();
    },
    cancel: (entry, name) => {
      close(keyOf(entry, name));
      set(keyOf(entry, name), undefined);
    },
  };
};
