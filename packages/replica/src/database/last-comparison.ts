import type { LastComparison } from "../api/replica-status.js";
import { jsonRow } from "./meta.js";

export interface StoredComparison extends LastComparison {
  /** Whether the comparison has found differences, which a second look had yet to confirm. */
  readonly hasSuspects: boolean;
}

/** A database that has never been compared has no such row. */
export const LAST_COMPARISON = jsonRow<StoredComparison>("compared");
