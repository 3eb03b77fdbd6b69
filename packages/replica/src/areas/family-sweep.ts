import { type ChangeId, seenIn, type Uuid } from "@concordat/crdt";
import { ownChangeIn } from "../batch/own-change.js";
import { WriteBatch } from "../batch/write-batch.js";
import { type BackgroundJob, NOW } from "../database/background-job.js";
import { withSurviving } from "../database/combined-rows.js";
import type { Database } from "../database/database.js";
import { entriesAfter, uuidAtEnd } from "../database/key-space.js";
import type { ReplicaContext } from "../database/replica-context.js";
import { pageOf } from "../database/snapshot-reads.js";
import { hexadecimal } from "../runtime/hexadecimal.js";
import { sha256Of } from "../runtime/sha256-of.js";
import { FAMILIES_PLACED, moveChildren } from "./keep-areas.js";
import { parentRulesOf } from "./parents.js";

export interface SweepContext extends ReplicaContext {
  /** Returns the area attribute, if the cluster has sites and this node may write. */
  readonly placing: () => string | undefined;
  readonly hasPartners: () => boolean;
}

/** Everything that determines a child's area, apart from the entries themselves. */
interface Circumstances extends Pick<Database, "index" | "rules"> {
  readonly database: Database;
  readonly attribute: string | undefined;
}

/**
 * Moves existing children to their parent's area. Each commit already ensures that the entries it writes are in the
 * right area. However, children can be in the wrong area when `belongs` is first declared, when the first site joins,
 * and after a refresh. The sweep then reads all entries once, in the background and one page per commit.
 */
export class FamilySweep implements BackgroundJob {
  readonly needs = "write";
  #last: Circumstances | undefined;
  /** The unfinished sweep for `#last`, and the entry that it has reached. */
  #sweep: { readonly circumstances: Circumstances; readonly attribute: string; reached?: Uuid | undefined } | undefined;
  /** The last change of the writer that this replica continues after opening, until the sweep may write. */
  #inherited: ChangeId | undefined;

  constructor(private readonly context: SweepContext) {
    this.#inherited = lastOwnChange(context.database());
  }

  dueAtMs(): number | undefined {
    if (this.#awaitsRenewal()) return undefined;
    if (this.#last === undefined || !this.#isCurrent(this.#last)) {
      const database = this.context.database();
      const attribute = this.context.placing();
      const { index, rules, site } = database;
      this.#last = { database, index, rules, attribute };
      // Grandchildren are found through the reference rows, which must be complete.
      const hasRows = index.rows === "whole" && index.constraints.former === undefined;
      const isNeeded = attribute !== undefined && hasRows && !site && parentRulesOf(database).size > 0;
      this.#sweep = isNeeded ? { circumstances: this.#last, attribute } : undefined;
    }
    return this.#sweep && NOW;
  }

  followsCommits(): boolean {
    return this.#inherited !== undefined && this.context.placing() !== undefined;
  }

  step(): Promise<void> {
    return this.context.writeLock.run(async () => {
      const sweep = this.#sweep;
      if (sweep === undefined || !this.#isCurrent(sweep.circumstances)) return;
      sweep.reached = await sweepPage(sweep.circumstances, sweep.attribute, sweep.reached);
      if (sweep.reached === undefined && sweep === this.#sweep) this.#sweep = undefined;
    });
  }

  onFailure(message: string, failures: number): void {
    const { log } = this.context;
    log.debug("children_not_moved", `Could not move children to the area of their parent: ${message}`, { failures });
  }

  /**
   * An application opens a restored database without partners, and calls `renewServerUuid` before its first write. A
   * move before that call could reuse a timestamp that the partners already cover, and would never replicate. The sweep
   * therefore does not continue an earlier writer until the replica has a partner, or has written something else.
   */
  #awaitsRenewal(): boolean {
    if (this.#inherited === undefined) return false;
    const last = lastOwnChange(this.context.database());
    const isUnchanged = last?.server === this.#inherited.server && last.ts === this.#inherited.ts;
    if (!isUnchanged || this.context.hasPartners()) this.#inherited = undefined;
    return this.#inherited !== undefined;
  }

  #isCurrent({ attribute, database, index, rules }: Circumstances): boolean {
    const { closing, database: served, placing } = this.context;
    const isSameSchema = database.index === index && database.rules === rules;
    return !closing.aborted && served() === database && isSameSchema && placing() === attribute;
  }
}

/** Moves the children in one page of entries. Returns the page's last entry, or `undefined` if the sweep is complete. */
const sweepPage = async (circumstances: Circumstances, attribute: string, after?: Uuid): Promise<Uuid | undefined> => {
  const { database } = circumstances;
  const fingerprint = fingerprintOf(circumstances);
  if ((await FAMILIES_PLACED.read(database.store)) === fingerprint) return undefined;
  const { rows, more } = await withSurviving(database, (visible) => pageOf(visible, entriesAfter(after)));
  const uuids = rows.map(({ key }) => uuidAtEnd(key));
  const batch = new WriteBatch(database);
  await moveChildren(batch, uuids, attribute, ownChangeIn(batch));
  if (!more) batch.builder.addOperations([FAMILIES_PLACED.write(fingerprint)]);
  await batch.commit();
  return more ? uuids.at(-1) : undefined;
};

const lastOwnChange = ({ state, writerUuid }: Database): ChangeId | undefined => {
  const ts = seenIn(state.ruv)(writerUuid);
  return ts > 0 ? { ts, server: writerUuid } : undefined;
};

/**
 * The fingerprint includes the time at which each rule was published, so that removing and redeclaring a rule causes
 * another sweep.
 */
const fingerprintOf = ({ attribute, index, rules }: Circumstances): string => {
  const statements = Object.entries(rules).filter(([, [, , { belongs }]]) => belongs);
  const text = JSON.stringify([
    attribute,
    hexadecimal(index.constraints.description),
    statements.map(([name, [atMicros]]) => `${name} ${atMicros}`).sort(),
  ]);
  return hexadecimal(sha256Of(index.createHash, new TextEncoder().encode(text)));
};
