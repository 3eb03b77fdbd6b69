import { type Ruv, type ServerUuid, uuidToBytes } from "@concordat/crdt";
import { joinedBytes } from "@concordat/protocol";
import { jsonRow, MetaRow } from "./meta.js";
import { uuidsIn } from "./rows.js";

/**
 * Up to when, in microseconds, changes of a server may be stored here that the version vector does not cover yet. They
 * may come again, so what removed them must not be purged before they are covered. Model, section 7.
 */
export type UncoveredChanges = ReadonlyMap<ServerUuid, number>;

export const UNCOVERED = jsonRow<readonly (readonly [server: ServerUuid, ts: number])[]>("uncovered");

/** The later times of both, without what `ruv` covers. Returns `stored` itself if nothing changes. */
export const uncoveredBy = (ruv: Ruv, stored: UncoveredChanges, noted: UncoveredChanges): UncoveredChanges => {
  if (stored.size + noted.size === 0) return stored;
  const later = [...noted].filter(([server, ts]) => ts > (stored.get(server) ?? 0));
  const left = [...new Map([...stored, ...later])].filter(([server, ts]) => ts > (ruv.get(server)?.seen ?? 0));
  return later.length === 0 && left.length === stored.size ? stored : new Map(left);
};

/**
 * Suppliers of interrupted streams whose applied changes the version vector does not claim. If such a stream never
 * continues, no partner will request these changes, so this replica must announce them. After a healing, the set has
 * the former server uuid. Model, section 5.
 */
export type UnclaimedStreams = ReadonlySet<ServerUuid>;

export const UNCLAIMED = new MetaRow<UnclaimedStreams>(
  "unclaimed",
  (streams) => joinedBytes([...streams].map(uuidToBytes)),
  (bytes) => new Set(uuidsIn<ServerUuid>(bytes)),
);

export const NO_STREAMS: UnclaimedStreams = new Set();

/** Returns the same set if nothing changes. */
export const withStream = (streams: UnclaimedStreams, supplier: ServerUuid, isUnclaimed: boolean): UnclaimedStreams => {
  if (streams.has(supplier) === isUnclaimed) return streams;
  const others = [...streams].filter((other) => other !== supplier);
  return new Set(isUnclaimed ? [...others, supplier] : others);
};
