import {
  DuplicateChangeError,
  type EntryState,
  mergeEntry,
  newestChangeOfEntry,
  newestChangesByServer,
  sameCreation,
  seenIn,
} from "@concordat/crdt";
import type { WriteBatch } from "../batch/write-batch.js";
import {
  type NoteWriter,
  noteOfCreation,
  readWaiting,
  removeWaiting,
  type Sender,
  storeWaiting,
  type WaitingReason,
  type WaitingWrite,
  waitingName,
} from "./waiting-writes.js";

/*
 * After a restore, every site returns the same lost changes. One note therefore stands for all sites that have sent
 * exactly the same changes to a creation. The note is named after the first site, and lists some of the others as its
 * witnesses. A witness takes the note over when the first site's writes are discarded or differ from the note.
 */

/**
 * The most witnesses that a note lists. Each witness rewrites the note, so a complete list would grow quadratically.
 */
const WITNESSES_MAX = 8;

/** The most notes of one entry that are compared with a site's changes. Stored entries may have one for each site. */
const COMPARED_NOTES_MAX = 64;

export interface NamedWrite {
  readonly name: string;
  readonly write: WaitingWrite;
}

/** Where a site's waiting changes to one creation are stored. */
export interface SiteNote {
  /** The name that a note of the site's own has, or would have. */
  readonly ownName: string;
  /** The site's own note, or else the note that lists the site as a witness. */
  readonly found: NamedWrite | undefined;
}

/**
 * Finds the waiting changes of the site with this tag to the creation `state`.
 *
 * @param stored the waiting write that was stored under `waitingName` before `batch` changed it.
 */
export const findSiteNote = async (
  batch: WriteBatch,
  tag: string,
  state: EntryState,
  stored: WaitingWrite | undefined,
): Promise<SiteNote> => {
  const { name, write } = await noteOfCreation(batch, tag, state, stored);
  if (write) return { ownName: name, found: { name, write } };
  const others = await otherNotesOf(batch, name, state);
  return { ownName: name, found: others.find((other) => other.write.witnesses.some((one) => one.tag === tag)) };
};

/**
 * Stores a site's changes as a waiting write, unless another site's note has the same changes.
 *
 * @param state the site's changes, merged with those in `found`, which may be the only remaining copy.
 * @returns whether a note has changed.
 */
export const keepWaiting = async (
  batch: WriteBatch,
  sender: Sender,
  { found, ownName }: SiteNote,
  { reason, state }: { readonly reason: WaitingReason; readonly state: EntryState },
): Promise<boolean> => {
  // Rejecting the write will overwrite these changes, so advance the clock to give the rejection a later change ID.
  batch.builder.raiseClock(newestChangeOfEntry(state).ts);
  if (found?.write.reason === reason && includes(found.write.state, state)) return false;
  if (found?.name === ownName) await passOnWaiting(batch, found);
  else if (found) {
    const witnesses = found.write.witnesses.filter(({ tag }) => tag !== sender.tag);
    storeWaiting(batch, found.name, { ...found.write, witnesses });
  }
  const others =
    reason === "covered" || hasOwnChange(batch, sender, state) ? [] : await otherNotesOf(batch, ownName, state);
  const same = others.find(
    ({ write }) => write.reason === reason && includes(write.state, state) && includes(state, write.state),
  );
  if (same === undefined) storeWaiting(batch, ownName, { origin: sender.origin, state, reason, witnesses: [] });
  else if (same.write.witnesses.length >= WITNESSES_MAX) return found !== undefined;
  else storeWaiting(batch, same.name, { ...same.write, witnesses: [...same.write.witnesses, sender] });
  return true;
};

/** Removes a site's note. If other sites have sent the same changes, the first of those sites gets the note instead. */
export const passOnWaiting = async (writer: NoteWriter, { name, write }: NamedWrite): Promise<void> => {
  removeWaiting(writer, name);
  for (const [at, { origin, tag }] of write.witnesses.entries()) {
    const [stored] = await readWaiting(writer, [waitingName(tag, write.state)]);
    const own = await noteOfCreation(writer, tag, write.state, stored);
    // An earlier version may have given the witness a note of its own, which must not be overwritten.
    if (own.write) continue;
    storeWaiting(writer, own.name, { ...write, origin, witnesses: write.witnesses.slice(at + 1) });
    return;
  }
};

/** Reads the notes of the creation `state`, except the note `ownName`. */
const otherNotesOf = async (batch: WriteBatch, ownName: string, state: EntryState): Promise<NamedWrite[]> => {
  const names: string[] = [];
  for (const name of batch.database.waitingIndex.namesOf(state.conflictOf ?? state.uuid))
    if (name !== ownName && names.push(name) === COMPARED_NOTES_MAX) break;
  const writes = names.length === 0 ? [] : await readWaiting(batch, names);
  return names.flatMap((name, at) => {
    const write = writes[at];
    return write && sameCreation(write.state, state) ? [{ name, write }] : [];
  });
};

/** Returns whether the site itself has made one of the new changes, which must then be listed under its name. */
const hasOwnChange = ({ database }: WriteBatch, { tag }: Sender, state: EntryState): boolean =>
  [...newestChangesByServer(state)].some(
    ([server, ts]) => server.endsWith(tag) && ts > seenIn(database.state.ruv)(server),
  );

/** Returns whether `other` adds nothing to `state`. */
const includes = (state: EntryState, other: EntryState): boolean => {
  try {
    return mergeEntry(state, other) === state;
  } catch (error) {
    if (error instanceof DuplicateChangeError) return false;
    throw error;
  }
};
