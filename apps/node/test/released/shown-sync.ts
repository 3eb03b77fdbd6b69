import type { Uuid } from "@concordat/crdt";
import { defineKinds, type Entry } from "@concordat/replica";
import type { SyncOptions } from "@concordat/sync";

export const SYNC_KINDS = defineKinds({
  task: {
    area: { type: "string", index: true },
    title: { type: "string" },
    votes: { merge: "counter", default: 0 },
    tags: { merge: "set", type: "string", default: [] },
  },
});

export const SYNC_OPTIONS: SyncOptions<typeof SYNC_KINDS> = {
  rightsOf: () => ({
    user: "ann",
    reads: ["team"],
    writes: ["team"],
    kinds: ["task"],
    allows: ({ after }) => after?.attributes.title !== "Forbidden",
  }),
};

export const CLIENT_OPTIONS = { url: "http://localhost/sync", user: "ann", kinds: SYNC_KINDS, autoSync: false };

/** The storage of a released client, and the results that the client returned for it. */
export interface StoredSync {
  /** The time of the last write. Tests set their clock to it. */
  readonly shownAt: string;
  readonly uuids: Readonly<Record<"voted" | "restored" | "offline", Uuid>>;
  readonly storeName: string;
  readonly rows: Readonly<Record<string, string>>;
  readonly tasks: unknown;
}

/** Returns the attributes of each entry by UUID, in the form that they have in a JSON file. */
export const shownTasks = ({ entries }: { readonly entries: readonly Entry<object>[] }): unknown =>
  JSON.parse(JSON.stringify(Object.fromEntries(entries.map(({ uuid, attributes }) => [uuid, attributes]))));
