import type { EntryKinds } from "./api/entry-kinds.js";
import type { Replica } from "./api/replica.js";
import type { FeedCursor } from "./read/feed-cursor.js";
import type { ReplicaHandle } from "./replica-handle.js";

/** Returns the kinds in the current schema. The result is the same object until the schema changes. */
export const kindsInForce = (replica: Replica): EntryKinds => (replica as ReplicaHandle).queries.constraints.declared;

/** Returns whether the replica is a site. Unlike `status()`, this is cheap enough for every request. */
export const isSite = (replica: Replica): boolean => (replica as ReplicaHandle).queries.database.site !== undefined;

/** Creates a change feed cursor that starts at the current position. */
export const feedCursorOf = (replica: Replica): FeedCursor => (replica as ReplicaHandle).feedCursor();
