import type { JoinOutcome, JoinProgress } from "@concordat/cluster/node";
import type {
  BackupProgress,
  CompareProgress,
  ComparisonOutcome,
  RefreshOutcome,
  RefreshProgress,
  RestoreOutcome,
  VerifyProgress,
  VerifyReport,
} from "@concordat/replica";
import type { NodeCompactOutcome } from "../database/compact-node.js";
import type { JobLine } from "./job-response.js";

// One line of the answer to each long job of the admin API.

export type CompactLine = JobLine<BackupProgress, NodeCompactOutcome>;
export type CompareLine = JobLine<CompareProgress, ComparisonOutcome>;
export type RestoreLine = JobLine<BackupProgress, RestoreOutcome>;

/** After `failed`, the next attempt continues where this one stopped. */
export type JoinLine = JobLine<JoinProgress, JoinOutcome>;
export type RefreshLine = JobLine<RefreshProgress, RefreshOutcome & { readonly discardedFile?: string }>;

/** Nothing changed: the operator has to decide. */
export type WouldDiscardLine = Extract<RefreshLine, { readonly kind: "would-discard" }>;

/** For clients that accept NDJSON. */
export type VerifyLine = JobLine<VerifyProgress, { readonly kind: "verified" } & VerifyReport>;
