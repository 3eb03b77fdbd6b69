import type { Uuid } from "@concordat/crdt";
import { defineKinds } from "@concordat/replica";
import type { SyncOptions } from "@concordat/sync";

export const TILL_KINDS = defineKinds({
  order: { area: { type: "string", index: true }, status: { type: "string" }, paidCents: { merge: "counter" } },
});

export const TILL_RIGHTS = { user: "ann", reads: ["north"], writes: ["north"], kinds: ["order"] } as const;

export const TILL_SYNC_OPTIONS: SyncOptions<typeof TILL_KINDS> = {
  rightsOf: () => TILL_RIGHTS,
  onRejection: () => undefined,
};

export const TILL_CLIENT_OPTIONS = { url: "http://localhost/sync", user: "ann", kinds: TILL_KINDS, autoSync: false };

/** The contents of `outbox.json`. */
export interface StoredOutbox {
  /** The time of the last write. Tests set their clock to it. */
  readonly shownAt: string;
  readonly uuids: Readonly<Record<"rejected" | "open" | "cancelled" | "moved", Uuid>>;
  readonly storeName: string;
  readonly rows: Readonly<Record<string, string>>;
}
