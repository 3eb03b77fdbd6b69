import {
  conflictUuid,
  type EntryState,
  newestChangeOfEntry,
  type RuvRow,
  type ServerUuid,
  sameBytes,
  UUID_BYTES,
  type Uuid,
  uuidFromBytes,
} from "@concordat/crdt";
import { decodeEntry, encodeEntry } from "@concordat/protocol";
import { type KeyRange, type Row, type Snapshot, StorageError } from "@concordat/storage";
import type { VerifyOptions, VerifyReport } from "../../api/maintenance.js";
import type { CreateHash, Hash } from "../../api/ports.js";
import { neutralRecord } from "../../content/read/neutral-record.js";
import type { ConstraintIndex } from "../../database/constraint-index.js";
import type { Database } from "../../database/database.js";
import { isOwnCommitBytes, ownCommitOf } from "../../database/history-rows.js";
import {
  ALL_ENTRIES,
  historyBefore,
  historySinceKey,
  NUMBER_BYTES,
  numberOfKey,
  SPACES,
} from "../../database/key-space.js";
import { ROWS_DESCRIPTION, readMeta } from "../../database/meta.js";
import type { ReplicaContext } from "../../database/replica-context.js";
import { storedEntryOf } from "../../database/rows.js";
import { ServerTable } from "../../database/server-table.js";
import { pagesOf, readHead, readRuvRows } from "../../database/snapshot-reads.js";
import { hexadecimal } from "../../runtime/hexadecimal.js";
import { REPLICA_LIMITS } from "../../runtime/replica-limits.js";
import { DerivedRows, type StoredState } from "./derived-rows.js";

/**
 * Checks the invariants of a database at one moment. Reports damage of any kind; rejects only when the store fails, or
 * with the reason of `options.signal`.
 */
export const verifyDatabase = async (
  { database: current, turn, createHash }: ReplicaContext,
  options: VerifyOptions,
): Promise<VerifyReport> => {
  // In the turn: a schema change takes several commits.
  const [database, index, snapshot] = await turn.run(async () => {
    const database = current();
    const { constraints, ...index } = database.index;
    // Rises as the rows of kinds change.
    const former = constraints.former && { ...constraints.former };
    return [database, { ...index, constraints: { ...constraints, former } }, await database.store.snapshot()] as const;
  });
  try {
    return await new Verification(database, index, snapshot, options, createHash).run();
  } finally {
    await snapshot.close();
  }
};

const NO_SCHEMA_ROWS =
  "the index and constraint rows could not be built, and are not in use: free space if the storage is full, and they are built";

class Verification {
  readonly #content: Hash;
  /** Whether the content digest includes every entry. */
  #isContentWhole = true;
  readonly #problems: string[] = [];
  readonly #derivedRows: DerivedRows;
  #rows: readonly { readonly server: ServerUuid; readonly row: RuvRow }[] = [];
  #table: ServerTable;
  #live = 0;
  #tombstones = 0;
  #bytes = 0;
  #newestMicros = 0;
  #newestOwnMicros = 0;

  constructor(
    private readonly database: Database,
    private readonly index: ConstraintIndex,
    private readonly snapshot: Snapshot,
    private readonly options: VerifyOptions,
    createHash: CreateHash,
  ) {
    this.#content = createHash();
    this.#table = database.table;
    const [stateOf, report] = [this.#stateOf.bind(this), this.#report.bind(this)];
    this.#derivedRows = new DerivedRows({ database, snapshot, index, stateOf, report });
  }

  async run(): Promise<VerifyReport> {
    await this.#readVector();
    await this.#checkEntries();
    await this.#derivedRows.checkRows();
    await this.#checkSchema();
    await this.#checkFeed();
    await this.#checkUnknown();
    await this.#checkMeta();
    const sha256 = this.#isContentWhole ? hexadecimal(this.#content.digest()) : undefined;
    return { entriesChecked: this.#live + this.#tombstones, sha256, problems: this.#problems };
  }

  async #readVector(): Promise<void> {
    const rows = await this.#reading(() => readRuvRows(this.snapshot));
    if (rows === undefined) return;
    this.#rows = rows;
    this.#table = new ServerTable(rows.map(({ server }) => server));
    if (new Set(this.#table.servers).size !== rows.length) this.#report("the server table names a server twice");
  }

  async #checkEntries(): Promise<void> {
    const { liveEntries, tombstones } = this.database.state.totals;
    for await (const rows of pagesOf(this.snapshot, ALL_ENTRIES)) {
      this.options.signal?.throwIfAborted();
      const whole = rows.filter((row) => this.#isWhole(row));
      const stored: StoredState[] = [];
      for (const { key, value } of whole) {
        const uuid = uuidFromBytes<Uuid>(key, 1);
        const { sequence, record } = storedEntryOf(value);
        const state = this.#checkRecord(uuid, record);
        if (state?.uuid === uuid) stored.push({ state, sequence });
        else this.#isContentWhole = false;
      }
      await this.#derivedRows.checkEntries(stored);
      for (const { state } of stored) this.#content.update(neutralRecord(state));
      const entries = this.#live + this.#tombstones;
      this.options.onProgress?.({ entries, entriesTotal: liveEntries + tombstones });
    }
  }

  #isWhole({ key, value }: Row): boolean {
    if (key.length === 1 + UUID_BYTES && value.length > NUMBER_BYTES) return true;
    this.#report(`malformed entry row: a key of ${key.length} bytes, a value of ${value.length}`);
    return false;
  }

  #checkRecord(uuid: Uuid, record: Uint8Array): EntryState | undefined {
    this.#bytes += record.length;
    try {
      const state = decodeEntry(record, this.#table.servers, this.database.limits);
      this.#checkState(uuid, state);
      if (!sameBytes(encodeEntry(state, this.#table.indexOf), record))
        this.#report(`entry ${uuid} is not in its canonical encoding`);
      return state;
    } catch (error) {
      this.#report(`entry ${uuid} cannot be decoded: ${messageOf(error)}`);
      return undefined;
    }
  }

  #stateOf(value: Uint8Array): EntryState | undefined {
    try {
      return decodeEntry(storedEntryOf(value).record, this.#table.servers, this.database.limits);
    } catch {
      return undefined;
    }
  }

  #checkState(uuid: Uuid, state: EntryState): void {
    const { conflictOf, createdAt } = state;
    if (state.uuid !== uuid) this.#report(`entry ${uuid} is stored under another uuid than its record's ${state.uuid}`);
    if (conflictOf !== undefined && conflictUuid(conflictOf, createdAt) !== uuid)
      this.#report(`entry ${uuid} is marked as a conflict of ${conflictOf}, but has not its derived uuid`);
    if (state.kind === "live") this.#live += 1;
    else this.#tombstones += 1;
    const { ts, server } = newestChangeOfEntry(state);
    this.#newestMicros = Math.max(this.#newestMicros, ts);
    if (server === this.database.serverUuid) this.#newestOwnMicros = Math.max(this.#newestOwnMicros, ts);
  }

  async #checkSchema(): Promise<void> {
    const { constraints, rows } = this.index;
    if (rows !== "whole") return this.#report(NO_SCHEMA_ROWS);
    const description = await ROWS_DESCRIPTION.read(this.snapshot);
    const isMade = description !== undefined && sameBytes(description, (constraints.former ?? constraints).description);
    if (!isMade && this.#live + this.#tombstones > 0)
      this.#report("the rows of constraints are incomplete, or belong to another schema than the current one");
  }

  async #checkFeed(): Promise<void> {
    const { sequence } = await readHead(this.snapshot);
    const row = await this.#firstOf({ ...SPACES.feed, reverse: true });
    if (row && numberOfKey(row.key) > sequence)
      this.#report(`feed row ${numberOfKey(row.key)} is beyond the newest commit, ${sequence}`);
  }

  async #checkUnknown(): Promise<void> {
    for (let space = 0; space <= 0xff; space += 1) {
      const row = await this.#firstOf({ from: Uint8Array.of(space) });
      if (row === undefined) return;
      space = row.key[0] as number;
      if (!Object.values(SPACES).some(({ byte }) => byte === space))
        this.#report(`a row has an unknown kind of key, which begins with the byte ${space}`);
    }
  }

  async #checkHistory(serverIndex: number, { lineage }: RuvRow): Promise<void> {
    const newest = await this.#firstOf({ ...historyBefore(serverIndex, Number.MAX_SAFE_INTEGER), reverse: true });
    if (newest === undefined) return;
    if (!isOwnCommitBytes(newest.value)) return this.#report(`a history row has ${newest.value.length} bytes`);
    const { at, hash } = ownCommitOf(newest.key, newest.value).lineage;
    if (at > lineage.at) this.#report(`the history has a commit of this server at ${at}, after the end of its lineage`);
    if (at === lineage.at && hash !== lineage.hash)
      this.#report(`the history has another lineage of this server's commit at ${at} than the version vector`);
    const [since] = await this.snapshot.getMany([historySinceKey(serverIndex)]);
    if (since && since.length !== NUMBER_BYTES)
      this.#report("malformed history row: the start of the recorded commits");
  }

  async #firstOf(range: KeyRange): Promise<Row | undefined> {
    return (await this.snapshot.scan(range, { rowsMax: 1, bytesMax: 1_024 })).rows[0];
  }

  async #checkMeta(): Promise<void> {
    const meta = await this.#reading(async () => {
      const found = await readMeta(this.snapshot);
      if (found) return found;
      throw new Error("the database lacks its own description");
    });
    if (meta === undefined) return;
    const { liveEntries, tombstones, recordBytes } = meta.totals;
    if (liveEntries !== this.#live || tombstones !== this.#tombstones || recordBytes !== this.#bytes) {
      this.#report(
        `the totals are ${liveEntries} + ${tombstones} entries, ${recordBytes} bytes; found ${this.#live} + ${this.#tombstones}, ${this.#bytes}`,
      );
    }
    if (meta.clockMicros < this.#newestMicros)
      this.#report(`the clock is at ${meta.clockMicros}, a change at ${this.#newestMicros}`);
    const ownIndex = this.#rows.findIndex(({ server }) => server === meta.serverUuid);
    const own = this.#rows[ownIndex]?.row;
    if (own && own.seen > meta.clockMicros)
      this.#report(`the vector claims this server up to ${own.seen}, the clock is at ${meta.clockMicros}`);
    for (const { server, row } of this.#rows)
      if (row.purged > row.seen)
        this.#report(`the vector has purged ${server} up to ${row.purged}, and seen ${row.seen}`);
    if (own) await this.#checkHistory(ownIndex, own);
    if (own && own.lineage.at !== own.seen)
      this.#report(`the lineage of this server ends at ${own.lineage.at}, its row at ${own.seen}`);
    const seen = own?.seen ?? 0;
    if (this.#newestOwnMicros > seen)
      this.#report(`the vector claims this server up to ${seen}, one of its changes is at ${this.#newestOwnMicros}`);
  }

  /** Reports why something cannot be decoded. A disk that cannot be read says nothing of the database. */
  async #reading<T>(read: () => Promise<T>): Promise<T | undefined> {
    try {
      return await read();
    } catch (error) {
      if (error instanceof StorageError && error.code !== "store_corrupt") throw error;
      this.#report(messageOf(error));
      return undefined;
    }
  }

  #report(problem: string): void {
    if (this.#problems.length < REPLICA_LIMITS.problemsMax) this.#problems.push(problem);
  }
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
