import type { Clock } from "@concordat/replica";
import { AbortScope } from "@concordat/replica/portable";
import type { SyncRejection } from "../request/sync-options.js";

/** How long a response waits for `onRejection`. A callback that never returns must not block the client's queue. */
const REPORT_MS_MAX = 5_000;

/** Tells the application about a rejection. The promise never rejects. */
export type ReportRejection = (rejection: SyncRejection) => Promise<void>;

export const createRejectionReporter =
  (
    onRejection: (rejection: SyncRejection) => unknown,
    onError: (error: unknown) => void,
    clock: Clock,
  ): ReportRejection =>
  async (rejection) => {
    const waiting = new AbortScope([]);
    const report = async (): Promise<unknown> => onRejection(rejection);
    await Promise.race([report().catch(onError), clock.sleep(REPORT_MS_MAX, waiting.signal)]);
    waiting.abort();
  };
