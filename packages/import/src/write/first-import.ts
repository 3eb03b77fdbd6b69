import type { Replica, Uuid } from "@concordat/replica";
import { SeenUuids } from "./seen-uuids.js";

/** Tracks an import into an empty node. As long as nobody else writes, the import knows every UUID that is in use. */
export class FirstImport {
  readonly #serverUuid: string;
  /** It is `undefined` once the node may have an entry or a note that the import does not know. */
  #claimed: SeenUuids | undefined = new SeenUuids();
  #createdCount = 0;

  constructor(private readonly replica: Replica) {
    this.#serverUuid = replica.serverUuid;
  }

  /** Returns whether no committed entry or note has any of these UUIDs. Call it while holding the write lock. */
  claim(uuids: readonly Uuid[]): boolean {
    const claimed = this.#claimed;
    if (claimed === undefined) return false;
    const { serverUuid, totals } = this.replica.status();
    // A restore or a refresh replaces the entries, and changes the server UUID.
    const isAlone =
      serverUuid === this.#serverUuid && totals.liveEntries === this.#createdCount && totals.tombstones === 0;
    if (!isAlone || uuids.some((uuid) => claimed.add(uuid))) this.#claimed = undefined;
    return this.#claimed !== undefined;
  }

  /** Counts the entries that a committed batch has created under the UUIDs that it had claimed. */
  observeCreated(count: number): void {
    this.#createdCount += count;
  }
}
