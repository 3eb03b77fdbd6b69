import { boolean, bytes, integer, list, memberKey, record, text } from "../fields.js";
import { SETTINGS_MAX } from "../fleet/settings.js";
import { type Sighting, VERSION_LENGTH_MAX } from "../fleet/sightings.js";
import { MEMBERS_MAX, STATEMENT_BYTES_MAX } from "../limits.js";
import type { MemberKey } from "../member-key.js";

/** A position in one node's sequence of updates to its site status records (sightings). */
export interface SightingCursor {
  /**
   * The random ID of the process that assigned the sequence numbers, or an empty array if nothing has been received
   * from that process.
   */
  readonly process: Uint8Array;
  readonly sequence: number;
}

/**
 * A heartbeat on the wire. It includes its age, so that the receiver can tell whether it is recent even if the two
 * clocks differ.
 */
export interface SentHeartbeat {
  readonly hub: MemberKey;
  readonly atMs: number;
  readonly ageMs: number;
}

/** The messages that two full nodes exchange after their reports. */
export type FleetMessage =
  /** The digest of the sender's settings, and the sender's cursor into the peer's site status records. */
  | ({ readonly kind: "summary"; readonly digest: Uint8Array } & SightingCursor)
  /** The concatenated IDs of the sender's settings. It is sent only if the digests differ. */
  | { readonly kind: "setting-ids"; readonly ids: Uint8Array }
  | { readonly kind: "settings"; readonly settings: readonly Uint8Array[] }
  | { readonly kind: "sightings"; readonly sightings: readonly Sighting[] }
  /** Ends the settings and sightings, and says how far the receiver has now come. */
  | ({ readonly kind: "heartbeats"; readonly heartbeats: readonly SentHeartbeat[] } & SightingCursor);

/**
 * The maximum number of settings or sightings in one message. Each item is smaller than 300 bytes, so a full batch fits
 * in a frame.
 */
export const BATCH_MAX = 1_000;

export const CURSOR_PROCESS_BYTES = 16;

const cursor = { process: bytes(0, CURSOR_PROCESS_BYTES), sequence: integer };

const sighting = record<Sighting>({
  hub: memberKey,
  site: memberKey,
  atMs: integer,
  isOnline: boolean,
  seenAtMs: integer,
  isInSync: boolean,
  inSyncAtMs: integer,
  version: text(VERSION_LENGTH_MAX),
  hasWaitingWrites: boolean,
});

type Fields<Kind> = Omit<Extract<FleetMessage, { readonly kind: Kind }>, "kind">;

export const FLEET_MESSAGE_FIELDS = {
  summary: record<Fields<"summary">>({ digest: bytes(32), ...cursor }),
  // Allow twice `SETTINGS_MAX` IDs, because revocations can push the number of settings above that limit.
  "setting-ids": record<Fields<"setting-ids">>({ ids: bytes(0, 2 * SETTINGS_MAX * 16) }),
  settings: record<Fields<"settings">>({ settings: list(BATCH_MAX, bytes(1, STATEMENT_BYTES_MAX)) }),
  sightings: record<Fields<"sightings">>({ sightings: list(BATCH_MAX, sighting) }),
  heartbeats: record<Fields<"heartbeats">>({
    heartbeats: list(2 * MEMBERS_MAX, record<SentHeartbeat>({ hub: memberKey, atMs: integer, ageMs: integer })),
    ...cursor,
  }),
};
