import { Problem } from "@concordat/json";
import type { Entry, Replica, Uuid } from "@concordat/replica";
import { uuidOfText } from "./derived-uuid.js";
import type { EntryRules } from "./entry-rules.js";
import { EqualEntries, KeyedEntries } from "./find-entries.js";
import type { ImportRequest } from "./import-request.js";
import { looseText, textOf } from "./print.js";
import { RowKey } from "./row-key.js";
import { problemAt } from "./row-problem.js";
import { SeenUuids } from "./seen-uuids.js";
import type { StoredRow } from "./stored-row.js";

/** A row with the entry that it means. A row without a live entry has the UUID that a new entry would get. */
export interface Match {
  readonly row: StoredRow;
  uuid: Uuid;
  entry: Entry | undefined;
  /** Whether the row has neither a UUID nor a key. */
  readonly isKeyless: boolean;
  /** Set if an earlier row means the same entry. Concatenated exports may repeat a line, which is then `equal`. */
  repeat?: "equal" | "different";
}

/** Finds the entries that the rows of one file mean. */
export class RowMatcher {
  readonly equal: EqualEntries;
  readonly #keyed: KeyedEntries;
  /** Set for an LDIF file whose key is not the `dn`. */
  readonly #byDn: { readonly key: RowKey; readonly entries: KeyedEntries } | undefined;
  readonly #dns = new SeenUuids();
  readonly #matched = new SeenUuids();

  /** @param dn the name of the `dn` attribute in an LDIF file */
  constructor(
    private readonly replica: Replica,
    rules: EntryRules,
    private readonly request: ImportRequest,
    readonly key: RowKey,
    dn: string | undefined,
  ) {
    this.equal = new EqualEntries(replica, key);
    this.#keyed = new KeyedEntries(replica, rules, key);
    const dnKey = dn === undefined || key.hasDn ? undefined : new RowKey(replica, request, [dn]);
    this.#byDn = dnKey && { key: dnKey, entries: new KeyedEntries(replica, rules, dnKey) };
  }

  /** Matches the next rows of the file. A row without a key means an equal entry that no earlier row has matched. */
  async matchNext(rows: readonly StoredRow[]): Promise<Match[]> {
    const matches = await this.identify(rows);
    for (const match of matches) {
      const { row } = match;
      if (match.isKeyless) await this.#matchByValues(match);
      const isRepeat = this.#matched.add(match.uuid) && row.state === undefined && !row.isAddition;
      const isEqual = row.since !== undefined && this.#matched.add(`${match.uuid} ${textOf(row.attributes)}`);
      if (isRepeat) match.repeat = isEqual ? "equal" : "different";
    }
    return matches;
  }

  async #matchByValues(match: Match): Promise<void> {
    // An identical earlier row may have taken the entry that has this row's UUID.
    while (this.#matched.has(match.uuid)) {
      match.uuid = uuidOfText(match.uuid);
      match.entry = await this.replica.get(match.uuid);
    }
    if (match.entry || this.request.restarts === "all") return;
    const entry = (await this.equal.of(match.row)).find(({ uuid }) => !this.#matched.has(uuid));
    if (entry) [match.entry, match.uuid] = [entry, entry.uuid];
  }

  /** Identifies each row by its UUID or its key, and by nothing else. */
  async identify(rows: readonly StoredRow[]): Promise<Match[]> {
    const { key, replica } = this;
    const uuids = rows.map((row) => key.uuidOf(row));
    const entries = await replica.getMany(uuids);
    const matches = rows.map((row, at): Match => {
      const isKeyless = row.isDerived === true && key.valueIn(row) === undefined;
      return { row, uuid: uuids[at] as Uuid, entry: entries[at], isKeyless };
    });
    // Most entries with a unique key have the UUID that is derived from that key.
    const isCertain = ({ row, entry }: Match): boolean =>
      entry !== undefined && key.isUniqueIn(row) && key.textIn(entry) === key.textInRow(row) && key.isNear(row, entry);
    const open = matches.filter((match) => match.row.isDerived && !match.isKeyless && !isCertain(match));
    for (const [at, [entry, other]] of (await this.#keyed.of(open.map(({ row }) => row))).entries()) {
      const match = open[at] as Match;
      if (other) {
        const value = looseText(key.valueIn(match.row));
        const reason = `several entries have the value ${value}, such as ${entry?.uuid} and ${other.uuid}`;
        throw rejected(match.row, `${key.column} cannot be the key, because ${reason}.`);
      }
      if (entry) [match.entry, match.uuid] = [entry, entry.uuid];
      // The entry that was created with this key may have got another key since.
      for (let times = 1; !entry && match.entry; times += 1) {
        match.uuid = key.uuidOf(match.row, times);
        match.entry = await replica.get(match.uuid);
      }
    }
    return matches;
  }

  /** A `dn` never identifies a row if the file has another key, but two entries must not get the same `dn`. */
  async expectDistinctDns(all: readonly StoredRow[], isCreated: (at: number) => boolean): Promise<void> {
    if (this.#byDn === undefined) return;
    const { entries, key } = this.#byDn;
    const doubled = all.find((row) => row.isComplete && this.#dns.add(key.nameOf(row)));
    if (doubled) throw rejected(doubled, "Its dn occurs in an earlier line too.");
    const rows = all.filter(({ isComplete }, at) => isComplete && isCreated(at));
    for (const [at, [entry]] of (await entries.of(rows)).entries()) {
      const row = rows[at] as StoredRow;
      const state = this.key.valueIn(row) === undefined ? "missing" : "new";
      if (entry)
        throw rejected(row, `Its ${this.key.column ?? "key"} is ${state}, but entry ${entry.uuid} has the same dn.`);
    }
  }
}

const rejected = ({ line }: StoredRow, message: string): unknown =>
  problemAt(line, new Problem("invalid_body", message));
