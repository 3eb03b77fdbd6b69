import {
  causalChangesOf,
  type EntryState,
  isUnseen,
  type ServerUuid,
  sameCreation,
  seenIn,
  type Uuid,
} from "@concordat/crdt";
import { parentOf, parentRulesOf } from "../../areas/parents.js";
import { waitingName } from "../../areas/waiting-writes.js";
import { BatchEntries } from "../../batch/batch-entries.js";
import type { DraftBatch } from "../../batch/draft-batch.js";
import { SharedReads } from "../../batch/shared-reads.js";
import { WriteBatch } from "../../batch/write-batch.js";
import { referencesOf, targetsOf } from "../../constraint/ruled-values.js";
import { placementOf } from "../../database/area.js";
import type { Database } from "../../database/database.js";
import { isHistoryRecord } from "../../database/history-record.js";
import { cursorKey, entryKey, localNoteKey } from "../../database/key-space.js";
import { isServerOf } from "../../database/site-state.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { writesInPlace } from "../site/routine-stream.js";
import type { KnownSite } from "../site/site-rights.js";
import { formerAreasName } from "../site/unexpired-rights.js";
import { mergedParts } from "./apply-entries.js";
import type { ReceivedEntry } from "./step-group.js";

/** A site's whole stream, which may share its commit. The caller of each method holds the write lock. */
export interface SharingStream {
  readonly database: Database;
  readonly site: KnownSite;
  readonly supplier: ServerUuid;
  readonly entries: readonly ReceivedEntry[];
  /** Whether the site needs a confirmation at once, even for routine writes. */
  readonly isUrgent: boolean;
  /** Returns whether the states of the node and of the pull call for nothing but a merge. */
  isOrdinary(): boolean;
  newDraft(reads: SharedReads): DraftBatch;
  /** Merges and repairs `states` in the same way as for a separate commit. Returns false if the stream is outdated. */
  merge(draft: DraftBatch, states: readonly EntryState[]): Promise<boolean>;
  /** Adds the cursor and the version vector. Returns the function to call after the commit. */
  advance(batch: WriteBatch): Promise<(applied: number) => void>;
}

/** Why a stream is not part of a shared commit. */
export type Omission =
  /** The stream needs its own commit. */
  | "unusual"
  /** The stream's result depends on another stream in this commit, so it can only be part of a later commit. */
  | "dependent";

/** Returns whether a stream with these entries is small enough to share a commit. */
export const isShort = (entries: readonly ReceivedEntry[]): boolean =>
  entries.length <= REPLICA_LIMITS.sharingStreamEntriesMax &&
  entries.reduce((bytes, { record }) => bytes + record.length, 0) <= REPLICA_LIMITS.sharingStreamBytesMax;

interface Candidate {
  readonly stream: SharingStream;
  readonly states: readonly EntryState[];
  readonly draft: DraftBatch;
}

interface Member {
  readonly stream: SharingStream;
  /** The number of entries that the stream changes, excluding history records. */
  readonly applied: number;
  readonly report: (applied: number) => void;
}

/**
 * Applies the streams of several sites in one commit, with the same result as applying them one after another. The
 * caller holds the write lock. See packages/replica/src/replication/README.md.
 *
 * Each stream is merged into its own draft, which sees only committed data. The commit adopts the draft unless the
 * draft has read something that an earlier stream in the commit changes. An omitted stream leaves no trace, and causes
 * no additional work for the other streams.
 */
export class SharedCommit {
  readonly omitted = new Map<SharingStream, Omission>();
  readonly #members: Member[] = [];
  readonly #reads: SharedReads;
  readonly #batch: WriteBatch;
  readonly #written = new Set<Uuid>();
  /** The UUIDs to which the written entries refer. */
  readonly #referenced = new Set<Uuid>();
  readonly #writersByArea = new Map<string | undefined, Set<SharingStream>>();

  /** @param attribute the area attribute of the sites. */
  constructor(
    private readonly database: Database,
    private readonly attribute: string,
  ) {
    this.#reads = new SharedReads(database);
    this.#batch = new WriteBatch(database, undefined, this.#reads);
  }

  /** Commits the streams that are not omitted. After an error, no stream counts as applied. */
  async run(streams: readonly SharingStream[]): Promise<void> {
    const candidates = this.#select(streams);
    await this.#prefetch(candidates);
    for (const candidate of candidates) {
      // A stream that fails here reports its error when it is applied alone.
      const omission = await this.#draft(candidate).catch((): Omission => "unusual");
      if (omission) this.omitted.set(candidate.stream, omission);
      else await this.#adopt(candidate);
    }
    if (this.#members.length === 0) return;
    await this.database.areaNews.commitRoutine(this.#routineTags(), () => this.#batch.commit());
    for (const { applied, report } of this.#members) report(applied);
  }

  /** Omits the streams that can be judged without a read. */
  #select(streams: readonly SharingStream[]): Candidate[] {
    const { attribute, database } = this;
    const tags = new Set<string>();
    const uuids = new Set<Uuid>();
    const candidates: Candidate[] = [];
    for (const stream of streams) {
      const { entries, site } = stream;
      if (stream.database !== database || site.attribute !== attribute || !stream.isOrdinary())
        this.omitted.set(stream, "unusual");
      else if (tags.has(site.tag) || entries.some(({ uuid }) => uuids.has(uuid))) this.omitted.set(stream, "dependent");
      else {
        tags.add(site.tag);
        for (const { uuid } of entries) uuids.add(uuid);
        candidates.push({ stream, states: mergedParts(entries), draft: stream.newDraft(this.#reads) });
      }
    }
    return candidates;
  }

  /** Makes the usual reads of all drafts in a few round trips. A draft makes any other read itself. */
  async #prefetch(candidates: readonly Candidate[]): Promise<void> {
    const { database } = this;
    await this.#reads.getMany(candidates.flatMap(keysReadBy));
    const reader = new BatchEntries(database, this.#reads);
    if (database.hasCombined) await reader.loadFor(candidates.flatMap(({ states }) => states));
    const parents: Uuid[] = [];
    const absent: Uuid[] = [];
    for (const { draft, states } of candidates) {
      await draft.loadFor(states);
      for (const state of states) {
        const stored = draft.current(state.uuid);
        if (stored === undefined && !isHistoryRecord(state)) absent.push(state.uuid);
        const parent = parentOf(database, state) ?? parentOf(database, stored);
        if (parent) parents.push(parent.uuid);
      }
    }
    if (parentRulesOf(database).size > 0)
      await Promise.all([reader.load(parents), this.#reads.searchReferences(absent)]);
  }

  /** Merges a stream into its draft. Returns `undefined` if the commit can adopt the draft. */
  async #draft({ draft, states, stream }: Candidate): Promise<Omission | undefined> {
    const { entries, site } = stream;
    const isPlain = (state: EntryState): boolean => isPlainWrite(draft, state) && !relaysChange(draft, site, state);
    if (new Set(entries.map(({ uuid }) => uuid)).size < entries.length || !states.every(isPlain)) return "unusual";
    if (!(await stream.merge(draft, states))) return "unusual";
    if (draft.loaded.some((uuid) => this.#written.has(uuid))) return "dependent";
    if ([...draft.searched].some((uuid) => this.#referenced.has(uuid))) return "dependent";
    const writesOnlyEntries =
      draft.localNotes.size === 0 && !draft.builder.hasRows && draft.deferred?.isEmpty !== false;
    return writesOnlyEntries && writesInPlace(site, draft, entries) ? undefined : "unusual";
  }

  async #adopt({ draft, states, stream }: Candidate): Promise<void> {
    const { constraints } = this.database.index;
    const written = states.map(({ uuid }) => draft.current(uuid) as EntryState);
    for (const entry of written) {
      this.#written.add(entry.uuid);
      for (const target of targetsOf(referencesOf(entry, constraints))) this.#referenced.add(target);
      const { area } = placementOf(entry, this.attribute);
      this.#writersByArea.set(area, (this.#writersByArea.get(area) ?? new Set()).add(stream));
    }
    this.#batch.adopt(draft);
    const applied = written.filter((entry) => !isHistoryRecord(entry)).length;
    this.#members.push({ stream, applied, report: await stream.advance(this.#batch) });
  }

  /** Returns the sites whose confirmation can wait. A site that reads another stream's entry is notified at once. */
  #routineTags(): string[] {
    const isRoutine = (stream: SharingStream): boolean =>
      !stream.isUrgent &&
      stream.entries.length > 0 &&
      stream.site.reads.every((area) => [...(this.#writersByArea.get(area) ?? [])].every((one) => one === stream));
    return this.#members.flatMap(({ stream }) => (isRoutine(stream) ? stream.site.tag : []));
  }
}

/** Returns the keys of the rows that every merge of this stream reads. */
const keysReadBy = ({ states, stream: { site, supplier } }: Candidate): Uint8Array[] => [
  cursorKey(supplier),
  localNoteKey(formerAreasName(site.tag)),
  ...states.flatMap((state) => [entryKey(state.uuid), localNoteKey(waitingName(site.tag, state))]),
];

/**
 * Returns whether `state` creates a new UUID, or changes the only creation of a live entry. Merging any other state can
 * have effects outside the draft, such as a new server UUID.
 */
const isPlainWrite = (draft: DraftBatch, state: EntryState): boolean => {
  const [stored, ...others] = draft.creationsOf(state.uuid);
  if (state.conflictOf || others.length > 0) return false;
  if (stored) return stored.kind === "live" && sameCreation(stored, state);
  return isUnseen(state.createdAt, seenIn(draft.database.state.ruv));
};

/**
 * Returns whether `state` names a new writer, or another node's change that the version vector does not cover. The
 * verdict on such a change depends on that node's stream, and a new writer is charged to a quota.
 */
const relaysChange = ({ database }: DraftBatch, site: KnownSite, state: EntryState): boolean => {
  const isKnown = (server: ServerUuid, ts: number): boolean =>
    isServerOf(site, server) ? database.table.has(server) : ts <= (database.state.ruv.get(server)?.seen ?? -1);
  for (const { changeId, context } of causalChangesOf(state)) {
    if (!isKnown(changeId.server, changeId.ts)) return true;
    for (const [server, ts] of context) if (!isKnown(server, ts)) return true;
  }
  return false;
};
