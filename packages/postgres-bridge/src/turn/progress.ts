import type { ServerUuid } from "@concordat/crdt";
import type { ViewNames } from "../sql/view-sources.js";
import type { Heartbeat } from "./standby.js";

/** The single row of `bridge_position`, and facts about the installation. */
export interface Progress {
  /** The node whose bridge is active. The positions are valid only on that node. */
  owner: ServerUuid | null;
  /** The position in the change feed up to which PostgreSQL has the changes. */
  position: string | null;
  /** A position after all of the bridge's writes. The feed reports a reset there if the node has lost any of them. */
  checkpoint: string | null;
  /** The next page of a full comparison. The pages without a kind come first, and look for deleted entries. */
  comparison: {
    readonly kind?: string;
    readonly after?: string;
    /** Set for the last pages, which look for tombstones without a record. It is a number in the change feed. */
    readonly tombstonesAfter?: number;
    /** Set if the comparison only completes the records of an earlier release, and leaves unchanged entries alone. */
    readonly isUpgrade?: true;
  } | null;
  viewChecks: ViewChecks | null;
  /** The bridge's schema. The application may have its own tables named `outbox` or `published` in another schema. */
  readonly home: string;
  /** The name of the view `published`. */
  readonly view: string;
  /** The number of rows in `bridge_rejected`. */
  readonly setAside: number;
  /** The time on PostgreSQL's clock. */
  readonly nowMs: number;
}

/** What the bridge remembers in order to notice changes that never reached the outbox. */
interface ViewChecks {
  readonly triggerVersions?: readonly string[];
  readonly viewNames?: ViewNames;
  readonly running?: ViewComparison;
  /** Whether another comparison must follow the running comparison. */
  readonly isRequested?: boolean;
  readonly last?: ViewComparison;
  /** Since when every deletion has a record. Without it, the records may also lack their stamps. */
  readonly maintainedAtMs?: number;
  /** For each kind, the attributes that any row of the view has ever had. */
  readonly publishedKeys?: Readonly<Record<string, readonly string[]>>;
  readonly heartbeat?: Heartbeat;
  /** When the archive last stored a batch. */
  readonly archivedAtMs?: number;
  /** The period whose archived rows a restore of PostgreSQL may have lost. The operator removes it. */
  readonly lostArchive?: { readonly sinceMs: number; readonly untilMs: number };
}

interface ViewComparison {
  readonly startedAtMs: number;
  readonly differed: number;
  /** The number of rows in the view whose `uuid` is NULL. */
  readonly withoutUuid?: number;
}
