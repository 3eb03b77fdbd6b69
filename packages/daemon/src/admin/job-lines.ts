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

// Each type describes one NDJSON line in the response of a long-running admin job.

/** A line of the response to a compaction request. */
export type CompactLine = JobLine<BackupProgress, NodeCompactOutcome>;
/** A line of the response to a comparison request. */
export type CompareLine = JobLine<CompareProgress, ComparisonOutcome>;
/** A line of the response to a restore request. */
export type RestoreLine = JobLine<BackupProgress, RestoreOutcome>;

/** A line of the response to a join request. After `failed`, the next attempt resumes where this one stopped. */
export type JoinLine = JobLine<JoinProgress, JoinOutcome>;
/** A line of the response to a refresh request. */
export type RefreshLine = JobLine<RefreshProgress, RefreshOutcome & { readonly discardedFile?: string }>;

/**
 * The response line for a refresh that changed nothing, because the operator must first decide what happens to local
 * changes.
 */
export type WouldDiscardLine = Extract<RefreshLine, { readonly kind: "would-discard" }>;

/** A line of the response to a verification request, for clients that accept NDJSON. */
export type VerifyLine = JobLine<VerifyProgress, { readonly kind: "verified" } & VerifyReport>;
