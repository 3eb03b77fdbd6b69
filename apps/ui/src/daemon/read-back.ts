import type { SchemaJson } from "@concordat/http-api/json";
import { stampOfAssignments } from "@concordat/replica/portable/internal";
import type { EntryChange, EntryContent } from "../model/data/entry-change.js";
import { type SentChange, withStoredValues } from "../model/data/stored-change.js";
import { isEqual } from "../model/data/value.js";
import type { Commit, DataApi } from "./data-api.js";

/**
 * Returns the changes of a committed transaction as the node has stored them, in the same order. The write has
 * succeeded, so a failed read is no error. The affected changes are then returned as they were sent.
 */
export const readBack = async (
  api: DataApi,
  schema: SchemaJson,
  changes: readonly SentChange[],
  { changeId }: Commit,
): Promise<readonly EntryChange[]> => {
  if (changeId === undefined)
    return changes.map((sent) => (sent.current ? withStoredValues(sent, sent.current, schema) : sent.change));
  const committedAt = formatMicros(changeId.ts);
  const uuids = changes.flatMap(({ change }) => (change.after ? change.uuid : []));
  const page = await api.entries(uuids).catch(() => undefined);
  const entries = new Map(page?.entries.map((entry) => [entry.uuid, entry]));
  const readChange = async (sent: SentChange): Promise<EntryChange> => {
    const { change } = sent;
    if (change.after === undefined) return { ...change, deletedAt: committedAt };
    const listed = entries.get(change.uuid);
    if (listed === undefined) return change;
    if (listed.modifiedAt <= committedAt) return withStoredValues(sent, listed, schema);
    const stored = withStoredValues(sent, withOwnAdjustments(listed, sent), schema);
    if (isEqual(stored.after?.attributes, change.after.attributes)) return stored;
    // Someone else has written the entry since. Only a single entry says when each of its values was written.
    const { entry } = await api.entry(change.uuid);
    const own = Object.entries(entry.written ?? {}).flatMap(([name, { at }]) => (at <= committedAt ? name : []));
    return withStoredValues(sent, withOwnAdjustments(entry, sent), schema, (name) => own.includes(name));
  };
  const written = await Promise.all(changes.map((sent) => readChange(sent).catch(() => sent.change)));
  return written.map((change) => (change.before ? change : { ...change, createdAt: committedAt }));
};

/** Keeps only the adjustments that the change explains, because somebody else may have assigned a counter since. */
const withOwnAdjustments = (entry: EntryContent, { change, current }: SentChange): EntryContent => {
  const countIn = (content: EntryContent | undefined, name: string): number => Number(content?.attributes[name] ?? 0);
  const isOwn = ([name, stamp]: [string, number]): boolean => {
    const adjustment = countIn(change.after, name) - countIn(change.before, name);
    const own = stampOfAssignments({ adjustment, assignments: adjustment === 0 ? 0 : 1 });
    return stamp - (current?.adjustments?.[name] ?? 0) === own;
  };
  if (entry.adjustments === undefined) return entry;
  return { ...entry, adjustments: Object.fromEntries(Object.entries(entry.adjustments).filter(isOwn)) };
};

/** Formats a timestamp as the node does, so that times can be compared as strings. */
const formatMicros = (micros: number): string =>
  new Date(Math.floor(micros / 1_000)).toISOString().replace("Z", `${String(micros % 1_000).padStart(3, "0")}Z`);
