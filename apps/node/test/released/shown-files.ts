import type { Uuid } from "@concordat/crdt";
import { defineKinds } from "@concordat/replica";
import type { SyncOptions } from "@concordat/sync";
import type { ClientStores } from "./client-stores.js";

export const FILE_KINDS = defineKinds({
  photo: { area: { type: "string", index: true }, title: { type: "string" }, image: { type: "file" } },
});

export const FILE_SYNC_OPTIONS: SyncOptions<typeof FILE_KINDS> = {
  rightsOf: () => ({ user: "ann", reads: ["team"], writes: ["team"], kinds: ["photo"] }),
};

export const FILE_CLIENT_OPTIONS = { url: "http://localhost/sync", user: "ann", kinds: FILE_KINDS, autoSync: false };

/** The content of each photo's file. */
export const IMAGES = { uploaded: "the uploaded image", unsent: "the unsent image" };

/** The contents of `files.json`. */
export interface StoredFiles {
  /** The time of the last write. Tests set their clock to it. */
  readonly shownAt: string;
  readonly uuids: Readonly<Record<"uploaded" | "unsent" | "lost", Uuid>>;
  readonly stores: ClientStores;
}
