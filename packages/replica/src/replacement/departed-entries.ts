import {
  type ChangeId,
  deletedAtOf,
  type EntryState,
  isElsewhere,
  isUnseen,
  newestSeen,
  type Ruv,
  ruvSummary,
  type ServerUuid,
  seenIn,
  type Uuid,
} from "@concordat/crdt";
import type { SiteRights } from "@concordat/protocol";
import { asDeparted, mayHaveMovedAway, proofsOfDelivery, raiseOwnBounds } from "../areas/departures.js";
import { WriteBatch } from "../batch/write-batch.js";
import type { Database } from "../database/database.js";
import { isDeparted } from "../database/departed-entry.js";
import { REFRESH_FROM } from "../database/meta.js";
import { newServerUuid, SITE, type SiteState } from "../database/site-state.js";
import { stateOf } from "../database/stored-state.js";
import { storedRows } from "./compared-entries.js";
import { EVERY_ENTRY, localOnly } from "./lost-changes.js";

/**
 * Carries the entries that have left a site over into the site's new copy, and finds the changes that neither the site
 * nor the full node still has. See packages/replica/src/replication/site/README.md.
 */
export class DepartedEntries {
  readonly #uuids = new Set<Uuid>();
  /** The site's newest changes in those entries, until the entries have been carried over. */
  #uncarried: SiteState["dropped"] = {};

  constructor(
    /** The database that is being replaced. */
    private readonly from: Database,
    /** The full node's version vector. */
    private readonly ruv: Ruv,
  ) {}

  /** Selects an entry that the copy lacks, if the entry may have moved away. Returns whether it was selected. */
  select(stored: EntryState, rights: SiteRights): boolean {
    const isPurged =
      stored.kind === "tombstone" &&
      !isElsewhere(stored) &&
      deletedAtOf(stored).ts <= ruvSummary(this.ruv).newestPurged;
    if (isPurged || !mayHaveMovedAway(this.from, rights, stored)) return false;
    this.#uuids.add(stored.uuid);
    this.#uncarried = raiseOwnBounds(rights, this.#uncarried, proofsOfDelivery(this.from, stored));
    return true;
  }

  /** Adds the selected entries to the copy. Call it once the entries with unsent changes have been merged. */
  async carryInto(copy: Database): Promise<void> {
    const nowMicros = newestSeen(this.ruv);
    for await (const rows of storedRows(this.from, this.#uuids)) {
      const states = rows.map(({ value }) => stateOf(this.from, value));
      const batch = new WriteBatch(copy);
      await batch.loadFor(states);
      for (const state of states) if (!batch.held(state)) batch.add(asDeparted(state, nowMicros));
      if (!batch.writes) continue;
      // The copy now differs from the supplier's data, so mark it as not resumable.
      batch.builder.addOperations([REFRESH_FROM.write(newServerUuid(copy.random))]);
      await batch.commit();
    }
    this.#uncarried = {};
  }

  /** The site's changes that the full node lacks, in departed entries that the site no longer stores. */
  get lost(): ChangeId[] {
    return changesOf(this.from.site?.departed).filter((change) => isUnseen(change, seenIn(this.ruv)));
  }

  /** Returns `SiteState.departed` for the copy. It omits the lost changes, so that they are reported only once. */
  boundsOfCopy(rights: SiteRights): SiteState["departed"] {
    const changes = [this.from.site?.departed, this.#uncarried].flatMap(changesOf);
    const delivered = changes.map(({ server, ts }) => [server, Math.min(ts, seenIn(this.ruv)(server))] as const);
    return changes.length === 0 ? undefined : raiseOwnBounds(rights, {}, delivered);
  }
}

/** Omits the entries that a site only keeps for its hub. They were delivered, and must stay hidden. */
export async function* withoutDeparted(
  pages: AsyncIterable<readonly EntryState[]>,
): AsyncGenerator<readonly EntryState[]> {
  for await (const states of pages) yield states.filter((state) => !isDeparted(state));
}

/**
 * Records in a site's restored database which of its changes to departed entries the backup lacks. The site can then
 * report those changes if its hub loses them too.
 */
export const recordDeparted = async (replaced: Database, restored: Database, backedUp: Ruv): Promise<void> => {
  const { site } = restored;
  if (site === undefined || replaced.site?.rights.tag !== site.rights.tag) return;
  const purged = changesOf(replaced.site.departed).map(({ server, ts }) => [server, ts] as const);
  let departed = raiseOwnBounds(site.rights, site.departed ?? {}, purged);
  for await (const states of localOnly(replaced, backedUp, EVERY_ENTRY)) {
    const changes = states.filter(isDeparted).flatMap((state) => [...proofsOfDelivery(replaced, state)]);
    departed = raiseOwnBounds(
      site.rights,
      departed,
      changes.filter(([server, ts]) => ts > seenIn(backedUp)(server)),
    );
  }
  if (Object.keys(departed).length === 0) return;
  restored.site = { ...site, departed };
  await restored.store.commit({ operations: [SITE.write(restored.site)] });
};

const changesOf = (bounds: SiteState["departed"]): ChangeId[] =>
  Object.entries(bounds ?? {}).map(([server, ts]) => ({ server: server as ServerUuid, ts }));
