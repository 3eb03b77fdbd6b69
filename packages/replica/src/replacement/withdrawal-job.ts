import { HANDING_OVER_MICROS, isElsewhere } from "@concordat/crdt";
import { updateSite } from "../areas/departures.js";
import { WriteBatch } from "../batch/write-batch.js";
import { type BackgroundJob, type Locked, NOW } from "../database/background-job.js";
import type { Database } from "../database/database.js";
import { isDeparted } from "../database/departed-entry.js";
import { keepUnwritten } from "../database/keep-unwritten.js";
import { purgeRowsThrough, uuidAtEnd } from "../database/key-space.js";
import { pagesIn } from "../database/snapshot-reads.js";
import { compact } from "./compact.js";
import type { ReplacingContext } from "./replacement-lock.js";

/**
 * Erases a withdrawn area from a site's disk. The refresh has normally deleted the replaced database already. However,
 * the new copy keeps the area's entries with unsent changes, and their values stay in its free pages once they are
 * delivered. Only a compaction removes those.
 */
export class WithdrawalJob implements BackgroundJob {
  readonly needs = "write";
  /** The state in which the site last had undelivered entries. */
  #waitingIn: Database["state"] | undefined;

  constructor(private readonly context: ReplacingContext) {}

  dueAtMs(): number | undefined {
    return this.followsCommits() && this.context.database().state !== this.#waitingIn ? NOW : undefined;
  }

  followsCommits(): boolean {
    return this.context.maintainsFiles() && this.context.database().site?.withdrawal !== undefined;
  }

  async step(locked: Locked): Promise<void> {
    const { database, replacing, staging } = this.context;
    await replacing.settled();
    const { name, site, state } = database();
    if (await locked(hasUndelivered)) {
      this.#waitingIn = state;
      return;
    }
    if (site?.withdrawal === "hidden" || (await staging.others(name)).length > 0) {
      const outcome = await compact(this.context, {});
      if (outcome.kind === "refused") throw new Error(outcome.reason);
    }
    await locked(async (current) => {
      if (current.site?.copiedAtMicros !== site?.copiedAtMicros) return;
      updateSite(current, { withdrawal: undefined });
      await keepUnwritten(current);
    });
  }

  onFailure(message: string, failures: number): void {
    const text = `Could not erase a withdrawn area from the disk yet. The node will try again. ${message}`;
    this.context.log.warn("withdrawn_area_kept", text, { failures });
  }
}

/** Returns whether a site stores hidden entries whose changes the full node has not confirmed yet. */
const hasUndelivered = async (database: Database): Promise<boolean> => {
  for await (const rows of pagesIn(database.store, purgeRowsThrough(HANDING_OVER_MICROS))) {
    const [batch, uuids] = [new WriteBatch(database), rows.map(({ key }) => uuidAtEnd(key))];
    await batch.load(uuids);
    const entries = uuids.flatMap((uuid) => batch.current(uuid) ?? []);
    if (entries.some((one) => isElsewhere(one) && one.attributes.size > 0 && !isDeparted(one))) return true;
  }
  return false;
};
