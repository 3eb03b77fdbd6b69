import { type EntryState, elementKey } from "@concordat/crdt";
import {
  type HistoryTotals,
  mentionKeysOf,
  NO_HISTORY,
  readHistoryTotals,
  totalsWith,
} from "../../database/history-rows.js";
import { MENTIONS } from "../../database/key-space.js";
import type { Meta } from "../../database/meta.js";
import { pagesOf, readHead } from "../../database/snapshot-reads.js";
import type { Verification } from "./derived-rows.js";

/** Checks that the mention rows and the history totals match the records. */
export class HistoryRows {
  #totals: HistoryTotals = NO_HISTORY;
  #mentions = 0;

  constructor(private readonly context: Verification) {}

  /** Checks one entry that may be a record. `bytes` is the size of its encoding. */
  async checkEntry(state: EntryState, bytes: number): Promise<void> {
    const { report, snapshot } = this.context;
    this.#totals = totalsWith(this.#totals, state, bytes, 1);
    // A record from a site can list an entry twice, which still produces only one mention row.
    const keys = [...new Map(mentionKeysOf(state).map((one) => [elementKey(one), one])).values()];
    const found = keys.length === 0 ? 0 : (await snapshot.getMany(keys)).filter((row) => row !== undefined).length;
    if (found < keys.length)
      report(`The history record ${state.uuid} lacks ${keys.length - found} of its mention rows.`);
    this.#mentions += found;
  }

  /** Checks for extra rows, and checks the totals. Call this method after all entries have been checked. */
  async checkRows(meta: Meta): Promise<void> {
    const { report, snapshot } = this.context;
    let rows = 0;
    for await (const page of pagesOf(snapshot, MENTIONS)) rows += page.length;
    if (rows > this.#mentions) report(`${rows - this.#mentions} mention rows belong to no history record.`);
    const stored = await readHistoryTotals(snapshot, await readHead(snapshot), meta.totals);
    const [storedText, foundText] = [stored, this.#totals].map(
      (one) => one && `${one.records} records, ${one.bytes} bytes and ${one.others} other entries`,
    );
    if (storedText !== foundText)
      report(`The stored history totals are ${storedText ?? "outdated"}, but found ${foundText}.`);
  }
}
