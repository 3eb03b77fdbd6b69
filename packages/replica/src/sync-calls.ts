import type { EntryKinds } from "./api/entry-kinds.js";
import type { Replica } from "./api/replica.js";
import type { FeedCursor } from "./read/feed-cursor.js";
import type { ReplicaHandle } from "./replica-handle.js";

/** Returns the kinds that are in force. The result is the same object until the schema changes. */
export const kindsInForce = (replica: Replica): EntryKinds => (replica as ReplicaHandle).queries.constraints.declared;

/** Returns whether the replica is a site. Unlike `status()`, this is cheap enough for every request. */
export const isSite = (replica: Replica): boolean => (replica as ReplicaHandle).queries.database.site !== undefined;

/** Creates a reader of the change feed that starts now. */
export const feedCursorOf = (replica: Replica): FeedCursor => (replica as ReplicaHandle).feedCursor();
