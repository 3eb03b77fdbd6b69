import { readEntryUuid } from "@concordat/protocol";
import type { AreaFeedState } from "../../database/area-feed-state.js";
import { allAreaCounts } from "../../database/area-reads.js";
import { type AreaCount, AreaRows } from "../../database/area-rows.js";
import { AREA_LISTS } from "../../database/key-space.js";
import type { StoredEntry } from "../../database/rows.js";
import { pagesOf } from "../../database/snapshot-reads.js";
import type { Verification } from "./derived-rows.js";

/** Checks that the rows and the counts of the area feed match the entries. */
export class AreaFeedCheck {
  readonly #expected: AreaRows;
  #rowsFound = 0;

  constructor(
    private readonly context: Verification,
    feed: AreaFeedState,
  ) {
    this.#expected = new AreaRows(feed, context.table);
  }

  async checkEntries(entries: readonly StoredEntry[]): Promise<void> {
    const { report, snapshot } = this.context;
    const expected = entries.flatMap((entry) => this.#expected.count(entry, 1).map((key) => ({ entry, key })));
    const rows = await snapshot.getMany(expected.map(({ key }) => key));
    for (const [at, { entry }] of expected.entries()) {
      if (rows[at]) this.#rowsFound += 1;
      else report(`Entry ${readEntryUuid(entry.record)} is missing from the area feed.`);
    }
  }

  /** Checks for extra rows, and checks the counts. Call this method after all entries have been checked. */
  async checkRows(): Promise<void> {
    const { report, snapshot } = this.context;
    let extra = -this.#rowsFound;
    for await (const page of pagesOf(snapshot, AREA_LISTS)) extra += page.length;
    if (extra > 0) report(`${extra} rows of the area feed belong to no entry.`);
    const stored = new Map((await allAreaCounts(snapshot)).map((count) => [count.area, count]));
    const found = this.#expected.counts;
    for (const area of new Set([...stored.keys(), ...found.keys()])) {
      const [storedText, foundText] = [stored.get(area), found.get(area)].map(countText);
      const subject = area === undefined ? "the entries without an area" : `the area ${JSON.stringify(area)}`;
      if (storedText !== foundText)
        report(`The stored totals of ${subject} are ${storedText}, but found ${foundText}.`);
    }
  }
}

const countText = (count: AreaCount | undefined): string =>
  `${count?.visible ?? 0} entries, ${count?.records ?? 0} records and ${count?.bytes ?? 0} bytes`;
