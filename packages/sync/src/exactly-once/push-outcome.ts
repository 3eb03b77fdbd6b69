import type { SyncResponse } from "@concordat/client/protocol";

/** What has become of the transactions of one request. */
export type PushOutcome = Pick<SyncResponse, "last" | "rejected" | "fork">;
